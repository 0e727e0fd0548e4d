package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file decides whether a write has run and committed before a later point of its frame.
// That point, named later, is a call or the frame's return (see returnOf).

// runningSite returns the site that runs a write. Usually that is the write's own site. If the write stands in
// a function literal and the later call stands outside, it is the site that runs the literal, here inTx:
//
//	inTx(func() { save(key) })
//	charge(key)
//
// The result is nil unless the enclosing function runs the literal at exactly one site.
func runningSite(write, later trace.Ref) *link.Site {
	f := write.Frame
	laterIn := f.Key // the key of the function that holds the later point
	if at := later.Site(); at != nil {
		laterIn = at.In.Key
	}
	s := write.Site()
	for range trace.MaxCalls {
		inLiteral := s.In.Outer != ""
		if !inLiteral || encloses(f, s.In.Key, laterIn) { // the site can be compared with the later point
			return s
		}
		if s.How != effects.Now { // go or defer delays the site, which runsAfter judges
			return s
		}
		callers := s.In.Callers
		runsOnlyFromOuter := len(callers) == 1 && callers[0].In.Key == s.In.Outer
		if !runsOnlyFromOuter {
			break
		}
		s = callers[0]
	}
	return nil
}

// encloses reports whether a function of a frame's declaration is or contains another. The functions are given by their keys.
func encloses(frame *trace.Frame, outer, inner string) bool {
	if outer == inner {
		return true
	}
	return slices.ContainsFunc(frame.Funcs, func(f *link.Func) bool {
		isInnerLiteral := f.Key == inner && f.Outer != ""
		return isInnerLiteral && encloses(frame, outer, f.Outer)
	})
}

// runsAfter reports whether go or defer may delay a site until after the later point.
// A deferred site runs after every call, but before the frame returns.
func runsAfter(s *link.Site, later trace.Ref) bool {
	if s.How == effects.Deferred {
		return !isReturn(later)
	}
	return s.How == effects.Go
}

// sharesTx reports whether a later site, which may be nil, runs in the open transaction of a write.
func sharesTx(write, later *link.Site) bool {
	if later == nil {
		return false
	}
	bothInTx := write.InTx && later.InTx
	alwaysInCallersTx := write.In.HeldTx
	return bothInTx || alwaysInCallersTx
}

// commitsEarlierTx reports whether a site commits a transaction that it has not begun itself.
func commitsEarlierTx(s *link.Site) bool {
	return reaches(s, catalog.Commit) && !reaches(s, catalog.Begin)
}

// commitsBetween reports whether every path from a write to a later call commits a transaction that began earlier.
func commitsBetween(write, later trace.Ref) bool {
	for call, s := range write.Frame.Sites {
		runsBefore := call < later.Node && s.How == effects.Now
		inRange := write.Node < call && (runsBefore || isReturn(later)) // a deferred commit runs before the return
		if !inRange || !commitsEarlierTx(s) {
			continue
		}
		if write.Frame.Graph.Between(write.Node, call, later.Node) {
			return true
		}
	}
	return false
}
