package flow

import "github.com/evctl/evctl/lint/internal/judge"

// dropExplainedCommits removes each commit, direct or in a helper, that follows a known write or any use of an outbox.
// The commit of a session stands for changes that were not seen, and would make a relay seem to change state.
// A wrapper counts only if it publishes, or commits an assignment: its own writes, such as an access log, are no cause of an event.
func (r *reader) dropExplainedCommits() {
	writes := r.leadsTo(func(c *judge.Call) bool {
		return c.Kind == judge.Outbox || isOutboxName(c.Table) || c.Verb.Writes() && !r.commits[c]
	})
	commits := r.leadsTo(func(c *judge.Call) bool { return r.commits[c] })
	publishes := r.leadsTo(func(c *judge.Call) bool { return c.Kind == judge.Publish || c.Kind == judge.MayPublish })
	for _, routine := range r.Routines {
		followsWrite := make([]bool, len(routine.Blocks))
		for i, b := range routine.Blocks {
			onlyCommits := commits[b.Call] && !writes[b.Call]
			followsChange, isWrapper := r.wrappers[b.Call]
			isIdleWrapper := isWrapper && !(onlyCommits && followsChange)
			if (followsWrite[i] && onlyCommits || isIdleWrapper) && !publishes[b.Call] {
				routine.Blocks[i].Call = nil
			}
			for _, next := range b.Next {
				followsWrite[next] = followsWrite[next] || followsWrite[i] || writes[b.Call]
			}
		}
	}
}

// leadsTo returns the calls that pass a test, and the calls that lead to those at any depth.
func (r *reader) leadsTo(passes func(*judge.Call) bool) map[*judge.Call]bool {
	type site struct {
		call *judge.Call
		in   *judge.Routine
	}
	var work []site
	callers := map[*judge.Routine][]site{}
	for _, routine := range r.Routines {
		for _, b := range routine.Blocks {
			switch {
			case b.Call == nil:
			case passes(b.Call):
				work = append(work, site{call: b.Call, in: routine})
			case b.Call.Kind == judge.Invoke:
				for _, target := range b.Call.Targets {
					callers[target] = append(callers[target], site{call: b.Call, in: routine})
				}
			}
		}
	}
	found := map[*judge.Call]bool{}
	for ; len(work) > 0; work = work[1:] {
		found[work[0].call] = true
		work = append(work, callers[work[0].in]...)
		delete(callers, work[0].in)
	}
	return found
}
