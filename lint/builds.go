package lint

// This file analyses each build of a module, and merges the results.

import (
	"context"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/load"
	"github.com/evctl/evctl/lint/rules"
)

// analyseBuilds analyses the default build, and then the variants: builds for other platforms or tags,
// which include the files that the default build excludes.
func (m module) analyseBuilds(ctx context.Context) (Result, error) {
	o, config := m.options, m.loadConfig()
	r, err := m.analyse(ctx, config)
	if err != nil {
		return Result{}, err
	}
	variants, unbuilt := o.variants(m.sources)
	r.Uncovered = append(r.Uncovered, unbuilt...)
	var leftOut []string
	// If the default build lacks the function of a configured sink, any variant may declare it, so all are analysed.
	foundAllSinks := len(r.Sinks) >= len(o.Sinks)
	limitsBuilds := o.BuildsFor != nil
	if limitsBuilds && foundAllSinks {
		variants, leftOut = m.neededVariants(variants)
	}
	for _, v := range variants {
		other, err := m.analyse(ctx, v.config(config))
		switch {
		case ctx.Err() != nil:
			return Result{}, ctx.Err()
		case err != nil:
			r.addUnbuilt(o, v.files, err.Error())
		default:
			r.merge(other)
		}
	}
	if len(leftOut) > 0 {
		r.addUnbuilt(o, leftOut, "no edited file needs its build")
		r.Findings = slices.DeleteFunc(r.Findings, isUnusedIgnore) // another build may use the directive
	}
	return r, nil
}

// neededVariants returns the variants that the files of Options.BuildsFor need.
// The result leftOut lists the files that lose their build: a variant in all includes them, but no needed variant does.
//
// To show the state before a change, the overlay hides the files that the change adds. Such a file is
// still read from the disk here, so that the states before and after the change get the same builds.
func (m module) neededVariants(all []variant) (needed []variant, leftOut []string) {
	unhidden := m.options.withoutDeletions()
	var edited []source
	for _, file := range unhidden.BuildsFor {
		if name := unhidden.absolute(file); unhidden.isSource(name) {
			edited = append(edited, unhidden.header(name))
		}
	}
	needed, _ = unhidden.variants(edited) // analyseBuilds has recorded the files that fit no build
	for _, v := range all {
		for _, file := range v.files {
			header := m.options.header(file)
			if !slices.ContainsFunc(needed, func(n variant) bool { return n.includes(header) }) {
				leftOut = append(leftOut, file)
			}
		}
	}
	return needed, leftOut
}

// withoutDeletions returns a copy of the options whose overlay replaces files, but hides none.
func (o Options) withoutDeletions() Options {
	hidesFile := func(_ string, text []byte) bool { return text == nil }
	o.Overlay = maps.Clone(o.Overlay)
	maps.DeleteFunc(o.Overlay, hidesFile)
	return o
}

// addUnbuilt records that no analysed build includes the files.
func (r *Result) addUnbuilt(o Options, files []string, reason string) {
	for _, file := range files {
		r.Uncovered = append(r.Uncovered, o.place(Unbuilt, file, reason))
	}
}

func isUnusedIgnore(f evctl.Finding) bool { return f.Rule == rules.UnusedIgnore.ID }

// merge adds the result of another build of the module. The builds share most files, so an item that
// both results have is kept once. The exception is Uncovered, whose places are only appended.
func (r *Result) merge(other Result) {
	r.mergeFindings(other) // needs the directives of each build apart, so it runs before they are merged
	r.Folders = union(r.Folders, other.Folders)
	r.Packages = len(r.Folders)
	r.Affected = union(r.Affected, other.Affected)
	r.Skipped = union(r.Skipped, other.Skipped)
	// The builds share code, so a sum would count that code twice. The larger count is a lower bound.
	r.Funcs = max(r.Funcs, other.Funcs)
	r.UnresolvedPublishes = max(r.UnresolvedPublishes, other.UnresolvedPublishes)
	r.UnresolvedWrites = max(r.UnresolvedWrites, other.UnresolvedWrites)
	r.Directives = appendNew(r.Directives, other.Directives, func(d *link.Directive) evctl.Position { return d.Pos })
	r.Broken = appendNew(r.Broken, other.Broken, func(b load.Broken) string { return b.Path })
	r.Missing = appendNew(r.Missing, other.Missing, func(m load.Missing) string { return m.Path })
	r.Safe = appendNew(r.Safe, other.Safe, func(a link.Answer) link.Answer { return a })
	r.Uncovered = append(r.Uncovered, other.Uncovered...)
	r.facts.Add(other.facts)
	maps.Copy(r.Sinks, other.Sinks)
	maps.Copy(r.paths, other.paths)
}

// mergeFindings adds the findings of another build, unless the same rule has reported their position.
func (r *Result) mergeFindings(other Result) {
	// A directive is unused only if no build that includes it uses it.
	used := r.usedDirectives()
	for at := range other.usedDirectives() {
		used[at] = true
	}
	type key struct {
		rule string
		at   evctl.Position
	}
	seen := map[key]bool{}
	for _, f := range r.Findings {
		seen[key{f.Rule, f.Position}] = true
	}
	for _, f := range other.Findings {
		if !seen[key{f.Rule, f.Position}] {
			r.Findings = append(r.Findings, f)
		}
	}
	r.Findings = slices.DeleteFunc(r.Findings, func(f evctl.Finding) bool { return isUnusedIgnore(f) && used[f.Position] })
	evctl.SortFindings(r.Findings)
}

// usedDirectives returns the positions of the directives that no finding reports as unused.
func (r *Result) usedDirectives() map[evctl.Position]bool {
	used := map[evctl.Position]bool{}
	for _, d := range r.Directives {
		used[d.Pos] = true
	}
	for _, f := range r.Findings {
		if isUnusedIgnore(f) {
			delete(used, f.Position)
		}
	}
	return used
}

// union returns the strings of both lists, sorted and without duplicates.
func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// appendNew appends the items whose keys the list lacks.
func appendNew[T any, K comparable](list, items []T, key func(T) K) []T {
	seen := map[K]bool{}
	for _, item := range list {
		seen[key(item)] = true
	}
	for _, item := range items {
		if !seen[key(item)] {
			list = append(list, item)
		}
	}
	return list
}
