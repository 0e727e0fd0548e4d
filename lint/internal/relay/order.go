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
// When the order or the outcome is in doubt, the file prefers a missed finding to a false one.
//
// The site of a mark or a publish is the call in the judged function that leads to the effect.

// MarksUnsent finds a write by which a function marks an event as sent although the event may not have been published.
// It returns that mark, the publish and the reason, or nil, nil and "". The mark and the publish have different sites.
func MarksUnsent(f *link.Func) (*link.Effect, *link.Effect, string) {
	if !slices.ContainsFunc(f.Effects, isPublish) {
		return nil, nil, ""
	}
	marks, publishes := marksAndPublishes(f)
	for _, publish := range publishes {
		if slices.ContainsFunc(marks, func(m mark) bool { return m.Site == publish.Site }) {
			continue // one callee both publishes and marks, so the order is judged in that callee
		}
		for _, m := range marks {
			if !link.Together(m.Effect, publish) || !publish.Site.Relays && m.hasOwnRelay() {
				continue
			}
			if reason := tooEarly(m, publish.Site, marks); reason != "" {
				return m.Effect, publish, reason
			}
		}
	}
	return nil, nil, ""
}

// hasOwnRelay reports whether one callee reads, publishes and marks the rows. The caller's other publishes send other events.
func (m mark) hasOwnRelay() bool {
	readsRows := func(e *link.Effect) bool { return e.Kind == catalog.Read && e.Table == m.Table }
	for e := m.Next; e != nil; e = e.Next {
		// A publish on another path, such as that of a dead letter, does not send the marked row.
		if slices.ContainsFunc(e.Site.In.Sites, func(s *link.Site) bool { return s.Sends && precedesInIteration(s, e.Site) }) {
			return slices.ContainsFunc(m.Site.Effects, readsRows)
		}
	}
	return false
}

// marksAndPublishes returns the marks and the publishes of a function, each in the order of their sites.
func marksAndPublishes(f *link.Func) (marks []mark, publishes []*link.Effect) {
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if isPublish(e) {
				publishes = append(publishes, e)
			} else if m, ok := markOf(f, e); ok {
				marks = append(marks, m)
			}
		}
	}
	return marks, publishes
}

// MayMissRow reports whether a mark may miss its row after a failed publish, and so does no harm. That is so if
// the failure path deletes the row, or if it updates the row and the mark may have further conditions:
//
//	UPDATE outbox SET status = 'failed' WHERE id = $1                      -- on failure
//	UPDATE outbox SET status = 'sent' WHERE id = $1 AND status = 'pending' -- the mark
//
// The mark and the publish must have different sites in one function, as the results of [MarksUnsent] do.
func MayMissRow(mark, publish *link.Effect) bool {
	publishSite, markSite := publish.Site, mark.Site
	if markSite.Index < publishSite.Index { // the mark has run before any failure path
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
	laterInCallee := publishSite.Effects[slices.Index(publishSite.Effects, publish)+1:]
	if slices.ContainsFunc(laterInCallee, hidesRow) {
		return true
	}
	between := markSite.In.Sites[publishSite.Index+1 : markSite.Index]
	return slices.ContainsFunc(between, func(s *link.Site) bool {
		hidesRowBeforeMark := precedesInIteration(s, markSite) && slices.ContainsFunc(s.Effects, hidesRow)
		return hidesRowBeforeMark && reachedAfterFailure(publishSite, s)
	})
}

// tooEarly returns the reason why a mark may record an unpublished event as sent, or "" if there is none.
func tooEarly(m mark, publishSite *link.Site, marks []mark) string {
	// The order is known within one goroutine, and if the goroutine of the mark starts that of the publish:
	//
	//	go publish(row)
	//	markSent(row)
	hasKnownOrder := Starts(m.Site, publishSite) || SameGoroutine(m.Site, publishSite)
	switch {
	case !hasKnownOrder:
		return ""
	case m.Site.Index >= publishSite.Index:
		return faultAfterPublish(m, publishSite)
	case isFinalBefore(m.Site, publishSite, marks):
		return "before publishing it"
	}
	return ""
}

// faultAfterPublish is tooEarly for a mark that stands after the publish in the source.
func faultAfterPublish(m mark, publishSite *link.Site) string {
	detached := Starts(m.Site, publishSite) // the goroutine of the mark runs go publish(row)
	switch {
	case !precedesInIteration(publishSite, m.Site):
		return ""
	case detached && !Awaited(publishSite, m.Site):
		return "without waiting for the publish"
	case usesOutcome(m.Site, publishSite): // such a mark may skip the failed rows, which rules out both faults below
		return ""
	case publishSite.Dropped: // its error is discarded
		return "whether or not it was published"
	case m.followsFailure(publishSite):
		return "even when the publish failed"
	}
	return ""
}

// isFinalBefore reports whether a mark that stands before a publish runs in the same iteration, cannot be
// rolled back, and is no mere claim that a later mark completes.
func isFinalBefore(markSite, publishSite *link.Site, marks []mark) bool {
	inTx := markSite.InTx || publishSite.In.HeldTx
	// If another mark follows the publish, the earlier write is taken for a claim, which only reserves the row.
	laterMarkCompletes := slices.ContainsFunc(marks, func(other mark) bool { return other.Site.Index > publishSite.Index })
	return precedesInIteration(markSite, publishSite) && !inTx && !laterMarkCompletes
}

// followsFailure reports whether both the write and the decision of a mark may happen although a publish fails.
// The decision, m.decided, is the site that sets the value "done". It is the write itself, or an earlier assignment:
//
//	if err == nil { row.Status = "sent" } // the decision, which a failure does not reach
//	db.Save(&row)                         // the write
func (m mark) followsFailure(publishSite *link.Site) bool {
	if !reachedAfterFailure(publishSite, m.Site) {
		return false
	}
	decidedBeforePublish := m.decided.Index < publishSite.Index // such a decision cannot depend on the outcome
	return decidedBeforePublish || reachedAfterFailure(publishSite, m.decided)
}

// usesOutcome reports whether a mark is given the result of the publish, or may
// be given a list that was filtered by it, in the function or in a callback.
func usesOutcome(markSite, publishSite *link.Site) bool {
	f := markSite.In
	isResult := func(v effects.Value) bool {
		isCaptured := v.Of != "" // Index then refers to a site of an enclosing function
		return v.Kind == effects.Result && !isCaptured && v.Index == publishSite.Index
	}
	hasCallee := len(markSite.Targets) > 0 // a callee can test the result before it writes
	if hasCallee && slices.ContainsFunc(markSite.Args, isResult) {
		return true
	}
	if markSite.InLoop && publishSite.InLoop && sameLoop(f.Body, publishSite.Index, markSite.Index) {
		return false // each iteration marks the one row that it publishes, so no list of rows is filtered
	}
	filters := func(s *link.Site) bool { return s.Notes[note.Filters] != "" } // if err == nil { sent = append(sent, id) }
	if slices.ContainsFunc(f.Sites[publishSite.Index:markSite.Index], filters) {
		return true
	}
	// A callback of the publish may collect the sent rows in a local variable, which the mark is then given.
	return hasArgument(publishSite, effects.FuncRef) && hasArgument(markSite, effects.Local)
}

func hasArgument(s *link.Site, kind effects.Kind) bool {
	return slices.ContainsFunc(s.Args, func(v effects.Value) bool { return v.Kind == kind })
}
