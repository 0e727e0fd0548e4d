package waive

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/registry/dir"
)

// origins finds the commits that introduced the base branch's findings.
type origins struct {
	*check.Input
	blames map[string][]string              // by file: the commit of each line
	pairs  map[[2]*evctl.Schema]match.Index // what one state breaks of another
	exact  bool                             // compares any number of states, and the edits of version files
}

// DateBreaks passes each open break to Evidence.RecordOrigin, if that is set.
func DateBreaks(ctx context.Context, in *check.Input, found []evctl.Finding) {
	o := origins{Input: in, blames: map[string][]string{}, pairs: map[[2]*evctl.Schema]match.Index{}, exact: true}
	for i, f := range found {
		if in.Evidence.RecordOrigin != nil && finding.Family(f) == "compat" && f.Severity == evctl.Error && !f.Waived() {
			commit := o.commit(ctx, f)
			if times, _ := git.Times(ctx, in.Change.Repo, []string{commit}); !times[commit].IsZero() {
				in.Evidence.RecordOrigin(&found[i], times[commit])
			}
		}
	}
}

// commit returns the commit that published the first version with a break, or else
// the one that last changed the finding's line. It falls back to the base commit.
func (o origins) commit(ctx context.Context, f evctl.Finding) string {
	at := f.Position
	if state, ok := o.firstBreaking(ctx, f); ok {
		if state.Commit != "" && (o.exact || o.Registries.Published.InPlace(f.Subject)) {
			return state.Commit
		}
		at = evctl.Position{File: state.File}
	}
	tip := o.Change.Base.Commit
	lines, known := o.blames[at.File]
	if !known && at.File != "" {
		lines, _ = git.Blame(ctx, o.Change.Repo, tip, at.File)
		o.blames[at.File] = lines
	}
	if line := max(at.Line, 1); line <= len(lines) {
		return lines[line-1]
	}
	return tip
}

// firstBreaking returns the first state that has a finding against the newest version
// that the finding breaks.
func (o origins) firstBreaking(ctx context.Context, f evctl.Finding) (dir.State, bool) {
	if len(f.Breaks) == 0 || o.Registries.Published == nil {
		return dir.State{}, false
	}
	states, _ := o.Registries.Published.States(ctx, f.Subject)
	last := len(states) - 1
	if last < 0 || o.Policy.ByTag() && states[last].Version == slices.Max(f.Breaks) {
		return dir.State{}, false // the break is not released
	}
	broken := last - 1
	for broken >= 0 && states[broken].Version != slices.Max(f.Breaks) {
		broken--
	}
	if broken < 0 {
		return dir.State{}, false
	}
	if o.exact && !o.Registries.Published.InPlace(f.Subject) {
		revisions, _ := o.Registries.Published.Revisions(ctx, f.Subject, states[broken+1].Version)
		states, last = slices.Insert(states, broken+1, revisions...), last+len(revisions)
	}
	// The next state is the answer unless the element was absent for a while. Making
	// sure takes a comparison each, so it stops after a few.
	for _, state := range states[broken+1 : last] {
		index, known := o.pair(ctx, states[broken].Schema, state.Schema)
		if !known {
			return states[broken+1], true
		}
		if index.Mentions(f) {
			return state, true
		}
	}
	return states[last], true
}

// maxOriginPairs bounds the comparisons of one run that only serve to name a commit.
const maxOriginPairs = 4

func (o origins) pair(ctx context.Context, old, new *evctl.Schema) (index match.Index, ok bool) {
	index, ok = o.pairs[[2]*evctl.Schema{old, new}]
	if ok || !o.exact && len(o.pairs) == maxOriginPairs {
		return index, ok
	}
	q := decide.NewQuestion(o.Policy.Config, new.Subject, o.Registries.Head.Settings(new.Subject))
	q.Old = []*evctl.Schema{old}
	q.New = new
	q.History = true
	answer, err := q.Ask(ctx, o.Decider)
	index = match.NewIndex(answer.Findings)
	o.pairs[[2]*evctl.Schema{old, new}] = index
	return index, err == nil
}
