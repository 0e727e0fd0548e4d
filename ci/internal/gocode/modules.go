package gocode

import (
	"context"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/catalog"
)

// Modules returns the folders that hold a Go module, sorted. Copies of other
// people's code and data of tests are left out.
func Modules(files fs.FS) ([]string, error) {
	var out []string
	err := fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && name != "." && isOutside(d.Name()) {
			return fs.SkipDir
		}
		if !d.IsDir() && d.Name() == "go.mod" {
			out = append(out, path.Dir(name))
		}
		return nil
	})
	return out, err
}

// withWorkingModule adds the module that holds the working directory, so that a run
// from a module in a skipped folder such as _examples analyses that module.
func withWorkingModule(modules []string, files fs.FS, root, dir string) []string {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return modules
	}
	if dir, err = filepath.Rel(root, dir); err != nil || !filepath.IsLocal(dir) {
		return modules
	}
	for dir = filepath.ToSlash(dir); dir != "." && !slices.Contains(modules, dir); dir = path.Dir(dir) {
		if _, err := fs.Stat(files, path.Join(dir, "go.mod")); err == nil {
			return append(modules, dir)
		}
	}
	return modules
}

func isOutside(dir string) bool {
	switch dir {
	case "vendor", "third_party", "testdata", "node_modules":
		return true
	}
	return strings.HasPrefix(dir, ".") || strings.HasPrefix(dir, "_")
}

// unaffected returns the modules that changed files cannot affect. Nil files affect all.
func (l linter) unaffected(ctx context.Context, modules, files []string) ([]string, error) {
	if files == nil {
		return nil, nil
	}
	overlay, err := l.overlay(ctx)
	return lint.Options{Root: l.Policy.Config.Root, Packages: l.Policy.Config.Lint.Packages, Overlay: overlay, Changed: files}.Unaffected(modules), err
}

// unasked returns the modules that neither hold nor use a package of the patterns. A user can cause a finding there.
func (a *analysis) unasked(modules []string) []string {
	if patterns := a.config.Lint.Packages; len(patterns) > 0 && !slices.Contains(patterns, "./...") {
		return lint.Options{Root: a.config.Root, Packages: patterns, Overlay: a.overlay}.Unaffected(modules)
	}
	return nil
}

// mayHoldMissingSink reports whether an unasked module must be loaded to tell if a sink's function exists.
func (a *analysis) mayHoldMissingSink(module string, asked []string) bool {
	return slices.ContainsFunc(a.config.Lint.Sinks, func(sink catalog.Sink) bool {
		mayDeclare := func(some ...string) bool { return a.options(".").MayDeclare(sink.Match, some, a.modules) }
		_, found := a.sinks[sink.Match]
		return !found && mayDeclare(module) && (a.allSinks || mayDeclare(asked...))
	})
}

// ownFiles returns the readable files, without copies of other people's code and data of tests.
func ownFiles(files fs.FS) (out []string) {
	_ = fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case !d.IsDir():
			out = append(out, name)
		case name != "." && isOutside(d.Name()):
			return fs.SkipDir
		}
		return nil
	})
	return out
}
