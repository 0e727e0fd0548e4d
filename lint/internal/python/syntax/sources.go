package syntax

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
)

var (
	// foreignFolder matches the folders of tools, installed packages and build output.
	foreignFolder = regexp.MustCompile(`(^|/)(\.[^/]+|__pycache__|__pypackages__|(site|dist)-packages|node_modules|testdata|cdk\.out|build/lib)$`)
	// testOrMigration matches the path of a module, without ".py".
	testOrMigration = regexp.MustCompile(`(?i)(^|/)(tests?|[^/]*[_-]tests|e2e|migrations|alembic)(/|$)|(^|/)(conftest|tests?_[^/]*|[^/]*_test)$`)
)

// Sources lists the Python files of a repository, in the order of a walk.
type Sources struct {
	Product []string
	LeftOut []string // named like tests or migrations
}

// Find lists the Python files outside virtual environments and build output. Find follows no symbolic link.
func Find(fsys fs.FS) (s Sources, err error) {
	exists := func(dir, name string) bool {
		_, err := fs.Stat(fsys, path.Join(dir, name))
		return err == nil
	}
	err = fs.WalkDir(fsys, ".", func(file string, entry fs.DirEntry, err error) error {
		switch module, isPython := strings.CutSuffix(file, ".py"); {
		case err != nil || file == ".":
			return err
		case entry.IsDir() && (foreignFolder.MatchString(file) || exists(file, "pyvenv.cfg") || exists(file, "conda-meta")):
			return fs.SkipDir
		case !isPython || !entry.Type().IsRegular():
		case testOrMigration.MatchString(module):
			s.LeftOut = append(s.LeftOut, file)
		default:
			s.Product = append(s.Product, file)
		}
		return nil
	})
	return s, err
}

// An importIndex maps the names by which left-out files can be imported, with slashes for dots, to the files.
type importIndex map[string][]string

func newImportIndex(leftOut []string) importIndex {
	index := importIndex{}
	for _, file := range leftOut {
		module := strings.TrimSuffix(strings.TrimSuffix(file, ".py"), "/__init__")
		// Any folder above the test's or migration's own name may be a source root.
		for ; testOrMigration.MatchString(module); _, module, _ = strings.Cut(module, "/") {
			index[module] = append(index[module], file)
		}
	}
	return index
}

// importedBy returns the left-out files that a file imports, or names in a string as in include("exams.tests.urls").
func (index importIndex) importedBy(f *File) (files []string) {
	f.Tree.Walk(func(n *Node) bool {
		if n.Is(Import) || n.Is(ImportFrom) || n.Is(String) && strings.Index(n.Text, ".") > 0 {
			name := strings.TrimLeft(n.Text, ".")
			module := strings.ReplaceAll(name, ".", "/")
			if level := len(n.Text) - len(name); level > 0 {
				module = path.Join(f.Path, strings.Repeat("../", level), module)
			}
			files = append(files, index[module]...)
			if n.Value != nil {
				files = append(files, index[path.Join(module, n.Value.Text)]...)
			}
		}
		return true
	})
	return files
}
