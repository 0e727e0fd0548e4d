package resolve

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// A Rename says that a project installs a folder as a package of another name.
type Rename struct{ Project, Folder, Package string }

// These patterns read the option in TOML, INI and Python. A stray match is harmless, because it names no imported package.
var (
	packageDirOption = regexp.MustCompile(`(?s)package[-_]dir\b(.*?)(\}|\n\[|\z)`)
	packageDirEntry  = regexp.MustCompile(`(?:package-dir\.)?(\w[\w.]*)["']?[ \t]*[=:][ \t]*["']?([\w./-]+)`)
)

// ReadRenames returns the entries of setuptools' option package-dir in the projects around the files.
func ReadRenames(fsys fs.FS, files []*syntax.File) (renames []Rename) {
	seen := map[string]bool{}
	for _, f := range files {
		for project := path.Dir(f.Path); !seen[project]; project = path.Dir(project) {
			seen[project] = true
			for _, name := range []string{"pyproject.toml", "setup.cfg", "setup.py"} {
				text, _ := fs.ReadFile(fsys, path.Join(project, name)) // most folders have no such file
				for _, option := range packageDirOption.FindAllStringSubmatch(string(text), -1) {
					for _, entry := range packageDirEntry.FindAllStringSubmatch(option[1], -1) {
						renames = append(renames, Rename{Project: project, Folder: path.Join(project, entry[2]), Package: entry[1]})
					}
				}
			}
		}
	}
	return renames
}

// install links the folder of a renamed package into a virtual source root of its project.
func (l layout) install(r Rename) {
	if l.byPath[r.Folder] == nil {
		return
	}
	root := path.Join(r.Project, "<installed>")
	link := path.Join(root, strings.ReplaceAll(r.Package, ".", "/"))
	for namespace := path.Dir(link); namespace != root; namespace = path.Dir(namespace) {
		l.byPath[namespace] = cmp.Or(l.byPath[namespace], &module{path: namespace})
	}
	l.byPath[link] = l.byPath[r.Folder]
	l.installed.add(r.Project, firstName(r.Package), root)
}

// findInstalled returns the module that the file imports by a name in a renamed package, or nil.
func (l layout) findInstalled(file, name string) *module {
	for _, root := range l.installed.nearest(path.Dir(file), firstName(name)) {
		link, m := root, &module{path: root}
		for part := range strings.SplitSeq(name, ".") {
			if link = path.Join(link, part); m != nil {
				m = cmp.Or(l.byPath[link], l.child(m, part)) // a subpackage may have an entry of its own
			}
		}
		if m != nil {
			return m
		}
	}
	return nil
}
