package judge

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// This file makes one finding of a publish that a callee and its callers all pair with a write.
// A caller keeps its own finding if it writes a further table, so that a waiver of the callee's finding cannot hide that write.

// joinRepeats drops each finding that repeats those of callees, and adds its places to them.
// It must follow ApplyIgnores, because an ignored finding neither joins another nor is joined.
func (j *Judge) joinRepeats(found []evctl.Finding) []evctl.Finding {
	publishes := map[evctl.Position][]*link.Effect{}
	for _, f := range j.Funcs {
		for _, e := range EffectsOf(f, func(e *link.Effect) bool { return IsPublish(e) || e.MayPublish() }) {
			publishes[e.Site.Pos] = append(publishes[e.Site.Pos], e)
		}
	}
	pairs := map[evctl.Position]*evctl.Finding{} // the findings about pairs that have not joined another
	for i, f := range found {
		if j.isAboutPair(f) {
			pairs[f.Position] = &found[i]
		}
	}
	joined := map[string]bool{}
	for i, f := range found {
		if pairs[f.Position] != &found[i] || isIgnored(&f) {
			continue
		}
		for _, original := range j.repeatedBy(f, publishes[f.Position], pairs) {
			addPlaces(original, f)
			joined[f.ID()] = true
		}
		if joined[f.ID()] {
			delete(pairs, f.Position)
		}
	}
	return slices.DeleteFunc(found, func(f evctl.Finding) bool { return joined[f.ID()] })
}

// isAboutPair reports whether a finding says that a publish is or may be unsafe beside a write of its function.
func (j *Judge) isAboutPair(f evctl.Finding) bool {
	pairRules := []string{rules.DualWrite.ID, rules.PublishInTx.ID}
	if IsDecided(f) {
		return j.paired[f.Position] && slices.Contains(pairRules, f.Rule)
	}
	question := f.Path
	return question == string(link.PublishQuestion) || slices.Contains(pairRules, question)
}

// maxOwnDistance is the distance of a write through a service and its repository.
// A more distant write, such as one in an access check, is no reason for a further finding.
const maxOwnDistance = 2

// repeatedBy returns the decided findings in callees that a finding repeats, or nil if it says more than they do.
func (j *Judge) repeatedBy(f evctl.Finding, publishes []*link.Effect, pairs map[evctl.Position]*evctl.Finding) (originals []*evctl.Finding) {
	reportedTables := map[string]bool{}
	for _, publish := range publishes {
		inner := nextReported(publish, pairs)
		if inner == nil || isIgnored(pairs[inner.Site.Pos]) {
			return nil
		}
		if original := pairs[inner.Site.Pos]; IsDecided(*original) {
			originals = append(originals, original)
			for _, write := range EffectsOf(inner.Site.In, (*link.Effect).IsWrite) {
				reportedTables[write.Table] = write.Table != ""
			}
		}
	}
	addsTable := func(publish *link.Effect) bool {
		return slices.ContainsFunc(WritesBeside(publish), func(write *link.Effect) bool {
			mayCause := !j.noTransactions || Precedes(write, publish) && distance(write) <= maxOwnDistance
			return mayCause && !reportedTables[write.Table]
		})
	}
	if IsDecided(f) && slices.ContainsFunc(publishes, addsTable) {
		return nil
	}
	return originals
}

// nextReported returns a publish as the nearest callee with a finding sees it, or nil.
func nextReported(publish *link.Effect, pairs map[evctl.Position]*evctl.Finding) *link.Effect {
	for inner := publish.Next; inner != nil; inner = inner.Next {
		if isCallee := inner.Site.Pos != publish.Site.Pos; isCallee && pairs[inner.Site.Pos] != nil {
			return inner
		}
	}
	return nil
}

func isIgnored(f *evctl.Finding) bool { return f.Ignore != nil || f.Exempt != "" }

// addPlaces adds to a finding one place in each further file of a repeat, so that a change of that file answers for it.
func addPlaces(f *evctl.Finding, repeat evctl.Finding) {
	call := evctl.Related{Position: repeat.Position, Message: repeat.Subject + " also writes beside this publish"}
	if slices.Contains(f.Related, call) {
		return
	}
	f.Related = append(slices.Clip(f.Related), call)
	for _, place := range repeat.Related {
		if !slices.ContainsFunc(f.Related, func(r evctl.Related) bool { return r.File == place.File }) {
			f.Related = append(f.Related, evctl.Related{Position: place.Position, Message: "on the way to the write of " + repeat.Subject})
		}
	}
}

// IsDecided reports whether a finding states a fault, and not a doubt.
func IsDecided(f evctl.Finding) bool { return f.Rule != rules.Undecided.ID }
