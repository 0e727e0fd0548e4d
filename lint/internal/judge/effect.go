package judge

import (
	"slices"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// This file holds the queries on effects that several rules use. An effect is a database or broker
// operation as one function sees it. Its call chain leads from that function down to the library call.

// EffectsOf returns the effects at the sites of a function that pass a test.
func EffectsOf(f *link.Func, passes func(*link.Effect) bool) (found []*link.Effect) {
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if passes(e) {
				found = append(found, e)
			}
		}
	}
	return found
}

// IsPublish reports whether an effect surely hands a message to a broker.
func IsPublish(e *link.Effect) bool { return e.Kind == catalog.Publish }

func isInsert(e *link.Effect) bool {
	return e.IsWrite() && slices.Contains([]sqltext.Verb{sqltext.Insert, sqltext.Merge}, e.Verb)
}

// Precedes reports whether effect a may run before effect b on one path. The order must hold
// within one iteration of a loop: in for (…) { b(); a(); }, a does not precede b.
func Precedes(a, b *link.Effect) bool {
	earlierInIteration := b.Site.Turn
	return link.Together(a, b) && earlierInIteration.Has(a.Site.Index)
}

// IsInCallee reports whether the call chain of an effect continues in a callee. If so, e.Next is the effect there.
func IsInCallee(e *link.Effect) bool { return e.Next != nil }

// isJudgedByLink reports whether package link has already judged a publish, in its function or in a callee.
func isJudgedByLink(publish *link.Effect) bool { return publish.Told }

// WritesBeside returns the writes of state that may happen with an effect, through other calls of its function.
func WritesBeside(e *link.Effect) []*link.Effect {
	return EffectsOf(e.Site.In, func(write *link.Effect) bool { return write.IsWrite() && link.Together(write, e) })
}

// distance returns the number of calls between the function of an effect and the function that calls the library.
func distance(e *link.Effect) int {
	if !IsInCallee(e) {
		return 0
	}
	return 1 + distance(e.Next)
}
