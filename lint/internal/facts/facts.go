// Package facts collects the pruning statements, retries, routes and topics of a program for the RFC rules.
package facts

import (
	"io/fs"
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// Collect returns the facts of a program. The argument pavedroad holds the folder of evctl's
// runtime library of that name. It is nil if the program does not import pavedroad.
func Collect(p *link.Program, pavedroad fs.FS) codefacts.Facts {
	x := provenance.New(p)
	var own codefacts.Facts
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		own.Retries = append(own.Retries, retries(p, x, f)...)
		for _, s := range f.Sites {
			if prune, ok := pruneAt(x, s); ok {
				own.Prunes = append(own.Prunes, prune)
			}
		}
	}
	all := libraryFacts(p, pavedroad)
	subscribed := slices.ContainsFunc(all.Interactions, isConsumer)
	own.Interactions = interactions(p, subscribed)
	own.Routes = routes(p)
	all.Add(own) // also sorts
	return all
}
