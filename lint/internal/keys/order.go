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
	laterIn := f.Key
	if at := later.Site(); at != nil {
		laterIn = at.In.Key
	}
	s := write.Site()
	for range trace.MaxCalls {
		inLiteral := s.In.Outer != ""
		runsAtOnce := s.How == effects.Now // and not through go or defer
		if !inLiteral || encloses(f, s.In.Key, laterIn) || !runsAtOnce {
			return s
		}
		callers := s.In.Callers
		if len(callers) != 1 || callers[0].In.Key != s.In.Outer {
			break
		}
		s = callers[0]
	}
	return nil
}

// encloses reports whether a function of a frame's declaration is or contains another. The functions are given by their keys.
func encloses(frame *trace.Frame, outer, inner string) bool {
	return outer == inner || slices.ContainsFunc(frame.Funcs, func(f *link.Func) bool {
		return f.Key == inner && f.Outer != "" && encloses(frame, outer, f.Outer)
	})
}

// runsAfter reports whether a site may run after a call that follows it in the source, because of go or defer.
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

// commitsBetween reports whether every path from a write to a later call commits a transaction that began earlier.
func commitsBetween(write, later trace.Ref) bool {
	for call, s := range write.Frame.Sites {
		runsBefore := call < later.Node && s.How == effects.Now
		inRange := write.Node < call && (runsBefore || isReturn(later))
		if !inRange || !reaches(s, catalog.Commit) || reaches(s, catalog.Begin) {
			continue
		}
		if write.Frame.Graph.Between(write.Node, call, later.Node) {
			return true
		}
	}
	return false
}
