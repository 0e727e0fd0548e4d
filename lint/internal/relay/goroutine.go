package relay

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// This file relates the goroutines of the sites of one function.

// Inline reports whether an effect is complete when its call returns. For a site under a go statement,
// the question is asked within the new goroutine.
func Inline(e *link.Effect) bool {
	if e.How == effects.Now {
		return true
	}
	inlineInCallee := isLibraryCall(e) || e.Next.How == effects.Now
	return e.Site.How == effects.Go && inlineInCallee
}

// Awaited reports whether the goroutine of the site to may wait, as with wg.Wait(), after the site from and before to.
func Awaited(from, to *link.Site) bool {
	waits := func(e *link.Effect) bool { return e.Kind == catalog.Await && Inline(e) }
	return slices.ContainsFunc(to.In.Sites[from.Index+1:to.Index], func(s *link.Site) bool {
		return to.Before.Has(s.Index) && SameGoroutine(s, to) && slices.ContainsFunc(s.Effects, waits)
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
