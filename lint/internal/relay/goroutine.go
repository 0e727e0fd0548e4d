package relay

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// This file relates the goroutines of the sites of one function. The note Goroutine of a site identifies the go
// statements around the site, and is empty in the function's own goroutine. e.Next is the effect e in the callee.

// Inline reports whether an effect is complete when its call returns. For a site under a go statement,
// the question is asked within the new goroutine.
func Inline(e *link.Effect) bool {
	if e.How == effects.Now {
		return true
	}
	underGo := e.Site.How == effects.Go
	inlineInCallee := isLibraryCall(e) || e.Next.How == effects.Now
	return underGo && inlineInCallee
}

// Awaited reports whether the goroutine of a later site may wait between an earlier site and the later one:
//
//	go publish(row) // earlier
//	wg.Wait()
//	markSent(row)   // later
func Awaited(earlier, later *link.Site) bool {
	waits := func(e *link.Effect) bool { return e.Kind == catalog.Await && Inline(e) }
	between := later.In.Sites[earlier.Index+1 : later.Index]
	return slices.ContainsFunc(between, func(s *link.Site) bool {
		return later.Before.Has(s.Index) && SameGoroutine(s, later) && slices.ContainsFunc(s.Effects, waits)
	})
}

// SameGoroutine reports whether two sites of a function run in one goroutine.
func SameGoroutine(a, b *link.Site) bool {
	return a.Notes[note.Goroutine] == b.Notes[note.Goroutine]
}

// Starts reports whether the goroutine of parent starts the one of child.
// The note of a nested goroutine starts with that of its parent.
func Starts(parent, child *link.Site) bool {
	return !SameGoroutine(parent, child) && strings.HasPrefix(child.Notes[note.Goroutine], parent.Notes[note.Goroutine])
}
