package lint

import (
	"go/build"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// narrow removes from a result the findings and facts outside the packages that Options.Packages matches, and records
// the patterns that match nothing. The patterns cannot limit the analysis of a module, because any package
// may implement an interface that a matching package calls.
func (o Options) narrow(r *Result, sources []source) {
	if len(o.Packages) == 0 {
		return
	}
	for _, s := range sources { // folders with only tests or excluded files are packages too
		dir := filepath.Dir(s.name)
		if _, isListed := r.paths[dir]; !isListed {
			r.paths[dir] = "" // such a folder has no import path, so only a pattern for folders can match it
		}
	}
	matched, matchesAll := o.matchPatterns(r)
	if matchesAll {
		return
	}
	outside := func(folder string) bool { return !matched[folder] }
	r.Folders, r.Affected = slices.DeleteFunc(r.Folders, outside), slices.DeleteFunc(r.Affected, outside)
	r.Packages = len(r.Folders)
	r.facts.Payloads = slices.DeleteFunc(r.facts.Payloads, func(p codefacts.Payload) bool { return outside(path.Dir(p.Position.File)) })
	// A gap in the analysis of any package can hide findings in the matching ones, so the reports of gaps stay.
	// These are the findings of lint/incomplete, and all uncovered places except the findings that were held back.
	r.Findings = slices.DeleteFunc(r.Findings, func(f evctl.Finding) bool {
		return outside(path.Dir(f.Position.File)) && f.Rule != rules.Incomplete.ID
	})
	r.Safe = slices.DeleteFunc(r.Safe, func(a link.Answer) bool { return outside(path.Dir(a.Position.File)) })
	r.Uncovered = slices.DeleteFunc(r.Uncovered, func(p Place) bool { return p.Kind == HeldBack && outside(path.Dir(p.Position.File)) })
}

// matchPatterns returns the folders, relative to the root, that Options.Packages matches, and reports whether
// a pattern stands for the whole module. It appends the patterns without a match to r.Unmatched.
func (o Options) matchPatterns(r *Result) (matched map[string]bool, matchesAll bool) {
	matched = map[string]bool{}
	for _, pattern := range o.Packages {
		if pattern == "./..." || pattern == "all" || pattern == "work" {
			matchesAll = true
			continue
		}
		matches := o.matcher(pattern)
		found := false
		for dir, importPath := range r.paths {
			if matches(dir, importPath) {
				matched[o.relative(dir)] = true
				found = true
			}
		}
		if !found {
			r.Unmatched = append(r.Unmatched, pattern)
		}
	}
	return matched, matchesAll
}

// matchingModules returns the go.mod files of the modules in which a pattern may match, and reports
// whether each pattern has a match. It reads the names of the sources, and runs no go command.
func (o Options) matchingModules(modules []string) (goMods []string, allMatch bool) {
	unmatched := slices.Clone(o.Packages)
	for _, module := range modules {
		o.Dir = o.absolute(module)
		modulePath, paths := o.modulePath(o.Dir), map[string]string{}
		for _, name := range o.fileNames() {
			if dir := filepath.Dir(name); filepath.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") {
				paths[dir] = modulePath + filepath.ToSlash(strings.TrimPrefix(dir, o.Dir))
			}
		}
		for _, outer := range modules { // a pattern may be relative to an enclosing module
			if o.Dir = o.absolute(outer); isBelow(o.absolute(module), o.Dir) {
				r := Result{paths: paths}
				if matched, all := o.matchPatterns(&r); all || len(matched) > 0 || modulePath == "" { // the loader reports a broken go.mod
					goMods = append(goMods, path.Join(module, "go.mod"))
				}
				unmatched = slices.DeleteFunc(unmatched, func(pattern string) bool { return !slices.Contains(r.Unmatched, pattern) })
			}
		}
	}
	return goMods, len(unmatched) == 0
}

// matcher returns the test for a pattern of go list. A relative folder is relative to
// the module or to the root.
func (o Options) matcher(pattern string) func(dir, importPath string) bool {
	isFile := strings.HasSuffix(pattern, ".go") && o.read(filepath.Join(o.Dir, pattern)) != nil
	if isFile {
		pattern = filepath.Dir(pattern)
	}
	var folders []string
	switch {
	case filepath.IsAbs(pattern):
		folders = []string{filepath.Clean(pattern)}
	case isFile || build.IsLocalImport(filepath.ToSlash(pattern)):
		folders = []string{filepath.Join(o.Dir, pattern), filepath.Join(o.Root, pattern)}
	default:
		re := wildcard(path.Clean(pattern))
		return func(_, importPath string) bool { return re.MatchString(importPath) }
	}
	re := wildcard(folders...)
	return func(dir, _ string) bool { return re.MatchString(filepath.ToSlash(dir)) }
}

// wildcard compiles alternatives in which "..." is any text, and "a/..." also matches a.
func wildcard(patterns ...string) *regexp.Regexp {
	var parts []string
	for _, pattern := range patterns {
		expr := regexp.QuoteMeta(strings.ToValidUTF8(filepath.ToSlash(pattern), "\uFFFD"))
		if parent, ok := strings.CutSuffix(expr, `/\.\.\.`); ok {
			expr = parent + `(/.*)?`
		}
		parts = append(parts, strings.ReplaceAll(expr, `\.\.\.`, `.*`))
	}
	return regexp.MustCompile("^(" + strings.Join(parts, "|") + ")$")
}
