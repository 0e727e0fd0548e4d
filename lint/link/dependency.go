package link

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
)

// separateDependencies takes the functions of dependencies out of Funcs, so that no
// rule reports in them. Their effects stay at the calls in the repository.
func (p *Program) separateDependencies() {
	for _, f := range p.Funcs {
		if f.Dependency {
			p.Dependencies = append(p.Dependencies, f)
		}
	}
	p.Funcs = slices.DeleteFunc(p.Funcs, func(f *Func) bool { return f.Dependency })
	p.Skipped = slices.DeleteFunc(p.Skipped, func(key string) bool { return p.declared[key] != nil && p.declared[key].Dependency })
}

// staysInDependency reports whether an effect of a dependency is left out. Requests
// are, as in every dependency that is not read.
func staysInDependency(s *Site, kind catalog.Effect) bool {
	return s.In.Dependency && s.Notes["payment"] == "" &&
		slices.Contains([]catalog.Effect{catalog.Request, catalog.Send, catalog.RPC, catalog.Mutate}, kind)
}
