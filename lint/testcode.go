package lint

import (
	"path/filepath"
	"regexp"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// withoutTestCode returns copies of the packages without the code that only supports tests, and
// the places of that code. There are two kinds of such code: whole packages, and mock types.
func (o Options) withoutTestCode(packages []*effects.Package, sources []source) (out []*effects.Package, skipped []Place) {
	isTestPackage := o.testPackages(packages, sources)
	funcs := map[string]*effects.Func{} // the remaining functions, by key
	for _, original := range packages {
		p := *original // a copy, because the cache shares the original
		if isTestPackage[p.Dir] {
			removeOwnCode(&p)
		}
		if lostFuncs := len(p.Funcs) < len(original.Funcs); lostFuncs {
			skipped = append(skipped, o.place(TestPackage, p.Dir, "named like test code, and no other code imports it"))
		}
		for _, f := range p.Funcs {
			funcs[f.Key] = f
		}
		out = append(out, &p)
	}
	for _, p := range out {
		skipped = append(skipped, confirmMocks(p, funcs)...)
	}
	return out, skipped
}

// removeOwnCode empties a package's summary, except for its types and the functions that stand for library code.
func removeOwnCode(p *effects.Package) {
	p.Flows, p.Skipped, p.Payloads = nil, nil, nil
	p.Funcs = slices.DeleteFunc(slices.Clone(p.Funcs), func(f *effects.Func) bool { return !f.Library })
}

// confirmMocks checks each type that is named like a mock, which the field Double (test double) marks.
// If a method of the type has an external effect, the type is real code and loses the mark.
// confirmMocks returns a place for each remaining mock: the first method that the mock itself declares.
func confirmMocks(p *effects.Package, funcs map[string]*effects.Func) (mocks []Place) {
	p.Types = slices.Clone(p.Types) // the cache shares the slice and its elements
	for i, t := range p.Types {
		if !t.Double {
			continue
		}
		seen := map[string]bool{}
		hasEffect := func(m effects.Method) bool { return hasExternalEffect(funcs, m.Func, seen) }
		if slices.ContainsFunc(t.Methods, hasEffect) {
			unmarked := *t
			unmarked.Double = false
			p.Types[i] = &unmarked
			continue
		}
		isDeclaredByType := func(m effects.Method) bool { return funcs[m.Func] != nil && funcs[m.Func].Recv == t.Name }
		if first := slices.IndexFunc(t.Methods, isDeclaredByType); first >= 0 {
			text := t.Name + " is named like a mock and neither writes nor publishes, so no interface resolves to it"
			mocks = append(mocks, Place{Mock, funcs[t.Methods[first].Func].Pos, text})
		}
	}
	return mocks
}

// testPackages maps the folder of each package to true if the package only supports tests. Such a package
// is named like test code, and no package with an ordinary name imports it, directly or not.
func (o Options) testPackages(packages []*effects.Package, sources []source) map[string]bool {
	testFolder := regexp.MustCompile(`(^|/)(tests?|testing|e2e|testdata|mock|mock_[^/]*|[^/]*mocks|test(util|helper|support)[^/]*)(/|$)`)
	hasTestName := func(dir string) bool {
		folder := o.relative(dir)
		return !filepath.IsAbs(folder) && testFolder.MatchString(folder)
	}
	onlyForTests := map[string]bool{} // by folder; the name decides at first, and markUsed corrects that
	dirs := map[string]string{}       // the folder of each import path
	imports := map[string][]string{}  // the paths that each folder imports
	for _, p := range packages {
		onlyForTests[p.Dir] = hasTestName(p.Dir)
		dirs[p.Path] = p.Dir
	}
	for _, s := range sources {
		dir := filepath.Dir(s.name)
		imports[dir] = append(imports[dir], s.imports...)
	}
	var markUsed func(dir string) // records that real code uses the packages that a folder imports, directly or not
	markUsed = func(dir string) {
		for _, path := range imports[dir] {
			if imported := dirs[path]; onlyForTests[imported] {
				onlyForTests[imported] = false
				markUsed(imported)
			}
		}
	}
	for _, p := range packages {
		if !onlyForTests[p.Dir] {
			markUsed(p.Dir)
		}
	}
	return onlyForTests
}

// hasExternalEffect reports whether the function with a key writes, publishes or sends. The search
// follows static calls, and functions that are passed as arguments.
func hasExternalEffect(funcs map[string]*effects.Func, key string, seen map[string]bool) bool {
	if seen[key] || funcs[key] == nil {
		return false
	}
	seen[key] = true
	external := []catalog.Effect{catalog.Publish, catalog.Outbox, catalog.Write, catalog.Query, catalog.Mutate, catalog.Send}
	isCallbackWithEffect := func(v effects.Value) bool {
		callbackKey := v.Text
		return v.Kind == effects.FuncRef && hasExternalEffect(funcs, callbackKey, seen)
	}
	for _, s := range funcs[key].Sites {
		if slices.ContainsFunc(external, s.Has) {
			return true
		}
		if hasExternalEffect(funcs, s.Func, seen) {
			return true
		}
		if slices.ContainsFunc(s.Args, isCallbackWithEffect) {
			return true
		}
	}
	return false
}
