package lint

import (
	"path/filepath"
	"regexp"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// withoutTestCode returns the packages without the code that only supports tests, and
// the places of that code. A name alone is not enough: a package must also be unused
// by other code, and a mock must not write or publish. The input is not changed.
func (o Options) withoutTestCode(packages []*effects.Package, sources []source) (out []*effects.Package, skipped []Place) {
	support := o.testPackages(packages, sources)
	funcs := map[string]*effects.Func{}
	for _, original := range packages {
		p := *original
		if support[p.Dir] {
			p.Flows, p.Skipped, p.Payloads = nil, nil, nil
			p.Funcs = slices.DeleteFunc(slices.Clone(p.Funcs), func(f *effects.Func) bool { return !f.Library })
			if len(p.Funcs) < len(original.Funcs) {
				skipped = append(skipped, o.place(TestPackage, p.Dir, "named like test code, and no other code imports it"))
			}
		}
		for _, f := range p.Funcs {
			funcs[f.Key] = f
		}
		out = append(out, &p)
	}
	// A type that is named like a mock (Double) counts as real code if one of its methods writes, publishes or sends.
	for _, p := range out {
		p.Types = slices.Clone(p.Types)
		for i, t := range p.Types {
			if !t.Double {
				continue
			}
			seen := map[string]bool{}
			declared := slices.IndexFunc(t.Methods, func(m effects.Method) bool { return funcs[m.Func] != nil && funcs[m.Func].Recv == t.Name })
			switch {
			case slices.ContainsFunc(t.Methods, func(m effects.Method) bool { return acts(funcs, m.Func, seen) }):
				actual := *t
				actual.Double, p.Types[i] = false, &actual
			case declared >= 0:
				text := t.Name + " is named like a mock and neither writes nor publishes, so no interface resolves to it"
				skipped = append(skipped, Place{Mock, funcs[t.Methods[declared].Func].Pos, text})
			}
		}
	}
	return out, skipped
}

// testPackages returns the folders that are named like test code and that no other
// package imports, directly or not.
func (o Options) testPackages(packages []*effects.Package, sources []source) map[string]bool {
	named := regexp.MustCompile(`(^|/)(tests?|testing|e2e|testdata|mock|mock_[^/]*|[^/]*mocks|test(util|helper|support)[^/]*)(/|$)`)
	isNamed := func(dir string) bool {
		folder := o.relative(dir)
		return !filepath.IsAbs(folder) && named.MatchString(folder)
	}
	support, dirs, imports := map[string]bool{}, map[string]string{}, map[string][]string{}
	for _, p := range packages {
		support[p.Dir], dirs[p.Path] = isNamed(p.Dir), p.Dir
	}
	for _, s := range sources {
		dir := filepath.Dir(s.name)
		imports[dir] = append(imports[dir], s.imports...)
	}
	var use func(dir string) // clears support for the packages that a folder imports, directly or not
	use = func(dir string) {
		for _, path := range imports[dir] {
			if imported := dirs[path]; support[imported] {
				support[imported] = false
				use(imported)
			}
		}
	}
	for _, p := range packages {
		if !support[p.Dir] {
			use(p.Dir)
		}
	}
	return support
}

// acts reports whether a function writes, publishes or sends, itself or through static calls.
func acts(funcs map[string]*effects.Func, key string, seen map[string]bool) bool {
	if seen[key] || funcs[key] == nil {
		return false
	}
	seen[key] = true
	return slices.ContainsFunc(funcs[key].Sites, func(s effects.Site) bool {
		outward := []catalog.Effect{catalog.Publish, catalog.Outbox, catalog.Write, catalog.Query, catalog.Mutate, catalog.Send}
		return slices.ContainsFunc(outward, s.Has) || acts(funcs, s.Func, seen) ||
			slices.ContainsFunc(s.Args, func(v effects.Value) bool { return v.Kind == effects.FuncRef && acts(funcs, v.Text, seen) })
	})
}
