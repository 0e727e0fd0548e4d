package ci

import (
	"context"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/lint"
)

// goModules returns the folders that hold a Go module, sorted. Copies of other
// people's code and data of tests are left out.
func goModules(files fs.FS) ([]string, error) {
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
func (r *run) unaffected(ctx context.Context, s *sides, modules, files []string) ([]string, error) {
	if s.old { // the base branch is only asked about the findings of the change
		return r.unread, nil
	}
	deleted := slices.ContainsFunc(files, func(file string) bool { return !exists(s.files, file) })
	if files == nil || deleted && len(r.config.Lint.Packages) > 0 { // only all modules show that a pattern is left without a match
		return nil, nil
	}
	overlay, err := r.overlay(ctx, s)
	return lint.Options{Root: r.config.Root, Overlay: overlay, Changed: files}.Unaffected(modules), err
}

// modulesOf returns the go.mod files of the modules that may hold the code of services.
func modulesOf(judged []contracts.Service, files fs.FS, modules []string) []string {
	out := []string{}
	for _, one := range judged {
		root := codeRoot(files, one.File)
		if c, err := service.Parse(one.File, discover.Read(files, one.File)); err != nil ||
			slices.ContainsFunc(c.Spec.Retries.Go.Packages, func(pattern string) bool { return strings.HasPrefix(pattern, "../") }) {
			root = "."
		}
		for _, module := range modules {
			if root == "." || module == root || strings.HasPrefix(module, root+"/") {
				out = append(out, path.Join(module, "go.mod"))
			}
		}
	}
	return out
}

// codeRoot returns the module that holds a contract or, where no module does, the contract's folder.
func codeRoot(files fs.FS, contract string) string {
	for root := path.Dir(contract); ; root = path.Dir(root) {
		if exists(files, path.Join(root, "go.mod")) {
			return root
		} else if root == path.Dir(root) {
			return path.Dir(contract)
		}
	}
}
