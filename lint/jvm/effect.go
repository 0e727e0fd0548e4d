package jvm

import (
	"slices"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
)

// This file holds the queries on effects that several rules use. An effect is a database or broker
// operation as one function sees it. Its call chain leads from that function down to the library call.

// anyCall reports whether a call in the call chain of an effect passes a test.
// The test also gets the called routine, which is nil for the library call at the end of the chain.
func (j *judge) anyCall(e *link.Effect, passes func(c *flow.Call, target *flow.Routine) bool) bool {
	for ; isInCallee(e); e = e.Next {
		if passes(j.call(e.Site), j.callee(e)) {
			return true
		}
	}
	return passes(j.call(e.Site), nil)
}

// effectsOf returns the effects at the sites of a function that pass a test.
func effectsOf(f *link.Func, passes func(*link.Effect) bool) (found []*link.Effect) {
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if passes(e) {
				found = append(found, e)
			}
		}
	}
	return found
}

func isPublish(e *link.Effect) bool { return e.Kind == catalog.Publish }

func isInsert(e *link.Effect) bool {
	return e.IsWrite() && slices.Contains([]sqltext.Verb{sqltext.Insert, sqltext.Merge}, e.Verb)
}

// precedes reports whether effect a may run before effect b on one path. The order must hold
// within one iteration of a loop: in for (…) { b(); a(); }, a does not precede b.
func precedes(a, b *link.Effect) bool {
	earlierInIteration := b.Site.Turn
	return link.Together(a, b) && earlierInIteration.Has(a.Site.Index)
}

// isInCallee reports whether the call chain of an effect continues in a callee. If so, e.Next is the effect there.
func isInCallee(e *link.Effect) bool { return e.Next != nil }

// callee returns the next routine in the call chain of an effect. The effect must be in a callee.
func (j *judge) callee(e *link.Effect) *flow.Routine { return j.routine(e.Next.Site.In) }

// isJudgedByLink reports whether package link has already judged a publish, in its function or in a callee.
func isJudgedByLink(publish *link.Effect) bool { return publish.Told }
