package jvm

import (
	"slices"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
)

// This file holds the queries on effects that several rules use.

// anyCall reports whether a call in the call chain of an effect passes a test.
// The test also gets the called routine, which is nil for the library call at the end of the chain.
func (j *judge) anyCall(e *link.Effect, passes func(c *flow.Call, target *flow.Routine) bool) bool {
	for ; e.Next != nil; e = e.Next {
		if passes(j.call(e.Site), j.routine(e.Next.Site.In)) {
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

// precedes reports whether effect a may run before effect b on one path.
func precedes(a, b *link.Effect) bool { return link.Together(a, b) && b.Site.Turn.Has(a.Site.Index) }
