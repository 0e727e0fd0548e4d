package relay

import (
	"slices"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// This file finds marks that may be made although the publish has not succeeded.
// A mark is the write that records an outbox row as sent, such as UPDATE outbox SET sent_at = now().

// MarksUnsent finds a write by which a function marks an event as sent although the event may not have been published.
// It returns that write, the publish and the reason. If there is no such write, marked is nil.
func MarksUnsent(f *link.Func) (marked, publish *link.Effect, why string) {
	if !slices.ContainsFunc(f.Effects, isPublish) {
		return nil, nil, ""
	}
	var marks []mark
	var sends []*link.Effect
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if isPublish(e) {
				sends = append(sends, e)
			} else if m, ok := markOf(f, e); ok {
				marks = append(marks, m)
			}
		}
	}
	for _, publish := range sends {
		if slices.ContainsFunc(marks, func(m mark) bool { return m.Site == publish.Site }) {
			continue // one callee both publishes and marks, so the order is judged in that callee
		}
		for _, m := range marks {
			if !link.Together(m.Effect, publish) {
				continue
			}
			if why := tooEarly(m, publish.Site, marks); why != "" {
				return m.Effect, publish, why
			}
		}
	}
	return nil, nil, ""
}

// MayMiss reports whether a mark may match no row after a failed publish, and so does no harm. That is so if
// the failure path deletes the row, or if it updates the row and the mark may have further conditions:
//
//	UPDATE outbox SET status = 'failed' WHERE id = $1                      -- on failure
//	UPDATE outbox SET status = 'sent' WHERE id = $1 AND status = 'pending' -- the mark
func MayMiss(mark, publish *link.Effect) bool {
	from, at := publish.Site, mark.Site
	if at.Index < from.Index { // the mark has run before any failure path
		return false
	}
	selectsByKey := onlyKey.regexp().MatchString(conditions(sqlOf(mark)))
	hidesRow := func(e *link.Effect) bool {
		writes := e.Kind == catalog.Outbox || e.IsWrite()
		mayShareTable := e.Table == mark.Table || e.Table == "" || mark.Table == ""
		mayDefeatMark := e.Verb == sqltext.Delete || !selectsByKey // a mark that tests only the key still finds an updated row
		return writes && mayShareTable && mayDefeatMark
	}
	// The write that hides the row may stand in the callee that publishes, or on a failure path before the mark.
	laterInCallee := from.Effects[slices.Index(from.Effects, publish)+1:]
	if slices.ContainsFunc(laterInCallee, hidesRow) {
		return true
	}
	return slices.ContainsFunc(at.In.Sites[from.Index+1:at.Index], func(s *link.Site) bool {
		return precedesInIteration(s, at) && slices.ContainsFunc(s.Effects, hidesRow) && reachedAfterFailure(from, s)
	})
}

// tooEarly returns the reason why a mark may record an unpublished event as sent, or "" if there is none.
func tooEarly(m mark, publish *link.Site, marks []mark) string {
	at := m.Site
	detached := Starts(at, publish) // the goroutine of the mark runs go publish(row)
	hasKnownOrder := detached || SameGoroutine(at, publish)
	switch {
	case !hasKnownOrder:
		return ""
	case at.Index < publish.Index: // the mark stands first; in all cases below, the publish does
		if isFinalBefore(at, publish, marks) {
			return "before publishing it"
		}
		return ""
	case !precedesInIteration(publish, at):
		return ""
	case detached && !Awaited(publish, at):
		return "without waiting for the publish"
	case usesOutcome(at, publish): // such a mark may skip the failed rows, which rules out both faults below
		return ""
	case publish.Dropped: // its error is discarded
		return "whether or not it was published"
	case m.followsFailure(publish):
		return "even when the publish failed"
	}
	return ""
}

// isFinalBefore reports whether a mark that stands before a publish runs in the same iteration, cannot be
// rolled back, and is no mere claim that a later mark completes.
func isFinalBefore(at, publish *link.Site, marks []mark) bool {
	inTx := at.InTx || publish.In.HeldTx
	isClaim := slices.ContainsFunc(marks, func(other mark) bool { return other.Site.Index > publish.Index })
	return precedesInIteration(at, publish) && !inTx && !isClaim
}

// followsFailure reports whether both the write and the decision of a mark may happen although a publish fails.
func (m mark) followsFailure(publish *link.Site) bool {
	if !reachedAfterFailure(publish, m.Site) {
		return false
	}
	decidedEarlier := m.decided.Index < publish.Index // such a decision cannot depend on the outcome
	return decidedEarlier || reachedAfterFailure(publish, m.decided)
}

// usesOutcome reports whether a mark is given the result of the publish, or may
// be given a list that was filtered by it, in the function or in a callback.
func usesOutcome(mark, publish *link.Site) bool {
	f := mark.In
	isResult := func(v effects.Value) bool {
		isCaptured := v.Of != "" // Index then refers to a site of an enclosing function
		return v.Kind == effects.Result && !isCaptured && v.Index == publish.Index
	}
	hasCallee := len(mark.Targets) > 0 // a callee can test the result before it writes
	if hasCallee && slices.ContainsFunc(mark.Args, isResult) {
		return true
	}
	if mark.InLoop && publish.InLoop && sameLoop(f.Body, publish.Index, mark.Index) {
		return false // one row in each iteration: a list of errors does not protect it
	}
	filters := func(s *link.Site) bool { return s.Notes[note.Filters] != "" }
	if slices.ContainsFunc(f.Sites[publish.Index:mark.Index], filters) {
		return true
	}
	// A callback of the publish may collect the sent rows in a local variable, which the mark is then given.
	return hasArgument(publish, effects.FuncRef) && hasArgument(mark, effects.Local)
}

func hasArgument(s *link.Site, kind effects.Kind) bool {
	return slices.ContainsFunc(s.Args, func(v effects.Value) bool { return v.Kind == kind })
}
