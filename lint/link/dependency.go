package link

import (
	"cmp"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file treats the functions that were read from the source of dependencies.

// splitDependencies separates the repository's functions from the functions of dependencies,
// in which no rule reports. The effects of a dependency stay at the calls in the repository.
func splitDependencies(funcs []*Func) (own, dependencies []*Func) {
	for _, f := range funcs {
		if f.Dependency {
			dependencies = append(dependencies, f)
		} else {
			own = append(own, f)
		}
	}
	return own, dependencies
}

// isRequestInDependency reports whether a site in a dependency sends a request other than a payment.
// Lint reads the source of only some dependencies. It ignores their requests, because it cannot
// see the requests of the other dependencies either.
func isRequestInDependency(s *Site, kind catalog.Effect) bool {
	switch kind {
	case catalog.Request, catalog.Send, catalog.RPC, catalog.Mutate:
		return s.In.Dependency && !s.hasNote(note.Payment)
	}
	return false
}

// ForeignCallee returns the full name of a site's callee if the callee belongs to an uncatalogued dependency,
// whose requests are not followed. Otherwise it returns "". A callee without a summary is known only
// by a note: its name suggests a payment, or its package is too large to be read.
func (p *Program) ForeignCallee(s *Site) string {
	callees := s.callees()
	if every(callees, func(t Target) bool { return t.Dependency }) { // every is false without callees
		return callees[0].Key
	}
	isForeignInterface := s.isUnresolved() && !p.graph.decls.ownInterfaces[s.Iface.Name]
	if isForeignInterface && returnsError(s.Method) {
		return s.Iface.Name + "." + methodName(s.Method)
	}
	return cmp.Or(s.Notes[note.MayPay], s.Notes[note.Unread])
}

// returnsError reports whether the last result of a signature is error, or a type that is named for errors.
func returnsError(signature string) bool {
	return strings.HasSuffix(strings.ToLower(signature), "error)")
}
