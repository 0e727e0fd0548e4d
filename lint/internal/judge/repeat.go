package judge

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// This file makes one finding of a publish that a callee and its callers all pair with a write.
// A caller keeps its own finding if it writes a further table, so that a waiver of the callee's finding cannot hide that write.
// Where transactions are not followed, any write of its own keeps the finding, at least as a warning.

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
		originals, further := repeatedBy(publishes[f.Position], pairs)
		if j.addsWrite(f, publishes[f.Position], further) {
			if j.noTransactions && IsDecided(f) && originals != nil && !slices.ContainsFunc(further, pair.isLikelyCause) {
				found[i].Severity = evctl.Warning
			}
			continue
		}
		for _, original := range originals {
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

// addsWrite reports whether a caller's finding is about a write that the findings of its callees do not cover.
func (j *Judge) addsWrite(f evctl.Finding, publishes []*link.Effect, further []pair) bool {
	usesOutbox := func(publish *link.Effect) bool { return EffectsOf(publish.Site.In, j.AddsOutboxRow) != nil }
	switch {
	case !j.noTransactions:
		return IsDecided(f) && further != nil
	case !IsDecided(f) && slices.ContainsFunc(publishes, usesOutbox):
		return false // the caller stores its own event, so only the callee is at fault
	}
	return further != nil || slices.ContainsFunc(publishes, hasOwnWrite)
}

// hasOwnWrite reports whether a write beside a publish comes from a call that publishes nothing itself.
func hasOwnWrite(publish *link.Effect) bool {
	return slices.ContainsFunc(WritesBeside(publish), func(write *link.Effect) bool { return !slices.ContainsFunc(write.Site.Effects, IsPublish) })
}

// isLikelyCause reports whether the write precedes the publish, and is no further away than a service's repository.
// A later or more distant write, such as one in an access check, is seldom what the event announces.
func (p pair) isLikelyCause() bool {
	const maxDistance = 2
	return Precedes(p.write, p.publish) && distance(p.write) <= maxDistance
}

// repeatedBy returns the decided findings in callees about the publishes of a call, and the caller's writes of further tables.
// Both results are nil if one of the publishes has no finding in a callee.
func repeatedBy(publishes []*link.Effect, pairs map[evctl.Position]*evctl.Finding) (originals []*evctl.Finding, further []pair) {
	reportedTables := map[string]bool{}
	for _, publish := range publishes {
		inner := nextReported(publish, pairs)
		if inner == nil || isIgnored(pairs[inner.Site.Pos]) {
			return nil, nil
		}
		if original := pairs[inner.Site.Pos]; IsDecided(*original) {
			originals = append(originals, original)
			for _, write := range EffectsOf(inner.Site.In, (*link.Effect).IsWrite) {
				reportedTables[write.Table] = write.Table != ""
			}
		}
	}
	for _, publish := range publishes {
		for _, write := range WritesBeside(publish) {
			if !reportedTables[write.Table] {
				further = append(further, pair{write: write, publish: publish})
			}
		}
	}
	return originals, further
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
