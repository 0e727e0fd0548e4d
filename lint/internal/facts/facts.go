// Package facts collects the pruning statements, retries, routes and topics of a program for the RFC rules.
package facts

import (
	"io/fs"
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// Collect returns the facts of a program. Library holds the files of the pavedroad that it
// imports, and is nil if there is none.
func Collect(p *link.Program, library fs.FS) codefacts.Facts {
	x := provenance.New(p)
	var found, sorted codefacts.Facts
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		found.Retries = append(found.Retries, retries(p, x, f)...)
		for _, s := range f.Sites {
			if prune, ok := pruneAt(x, s); ok {
				found.Prunes = append(found.Prunes, prune)
			}
		}
	}
	sorted = libraryFacts(p, library)
	found.Interactions = interactions(p, slices.ContainsFunc(sorted.Interactions, isConsumer))
	found.Routes = routes(p)
	sorted.Add(found)
	return sorted
}
