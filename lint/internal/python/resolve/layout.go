package resolve

import (
	"cmp"
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// A module is a Python file, or a folder with Python files.
type module struct {
	path       string // without ".py" and "/__init__"
	scope      *Scope // nil for a folder without __init__.py
	isPackage  bool   // a dotted import passes through the folder
	isTopLevel bool   // a dotted import starts at the folder
}

// A layout finds modules by their imported names. sys.path is set in too many ways to read (pyproject.toml, a Dockerfile,
// a Lambda layer), so the layout infers the source roots from the imports that match the end of a file's path.
type layout struct {
	byPath    map[string]*module
	bySuffix  folderIndex[*module]
	installed folderIndex[string] // the virtual source roots, by the first name of a renamed package
}

func newLayout(scopes []*Scope, imports []importStatement) layout {
	l := layout{byPath: map[string]*module{".": {path: "."}}, bySuffix: folderIndex[*module]{}, installed: folderIndex[string]{}}
	for _, s := range scopes {
		if s.Node.Is(syntax.Module) {
			l.add(modulePath(s.File.Path)).scope = s
		}
	}
	for _, statement := range imports {
		name := statement.Node.Text
		if strings.Index(name, ".") <= 0 {
			continue
		}
		if m := l.find(statement.Scope.File.Path, name, statement.member()); m != nil {
			for range strings.Count(name, ".") {
				m = l.parent(m)
				m.isPackage = true
			}
			m.isTopLevel = true
		}
	}
	return l
}

func (l layout) add(name string) *module {
	if l.byPath[name] == nil {
		l.byPath[name] = &module{path: name}
		l.add(path.Dir(name))
		for root := range upwards(path.Dir(name)) {
			l.bySuffix.add(root, strings.TrimPrefix(name, root+"/"), l.byPath[name])
		}
	}
	return l.byPath[name]
}

func (l layout) parent(m *module) *module { return l.byPath[path.Dir(m.path)] }

func (l layout) child(m *module, name string) *module { return l.byPath[path.Join(m.path, name)] }

// find returns the module that the file imports by the name, or nil. A module that has the member is preferred.
func (l layout) find(file, name, member string) *module {
	absolute := strings.TrimLeft(name, ".")
	suffix := strings.ReplaceAll(absolute, ".", "/")
	if level := len(name) - len(absolute); level > 0 {
		return l.byPath[path.Join(file, strings.Repeat("../", level), suffix)]
	}
	var first *module
	for _, m := range l.candidates(file, suffix) {
		// In kafka.py, "import kafka" means the library.
		if m.path+".py" == file || !strings.Contains(name, ".") && !l.mayBeTopLevel(m, file) {
			continue
		}
		if l.provides(m, member) {
			return m
		}
		first = cmp.Or(first, m)
	}
	return first
}

// guessRenamed is like find, for a package around the file that is renamed without package-dir, as by a Dockerfile.
// No import may use the folder's own name, and the module must itself define the member.
func (l layout) guessRenamed(file, name, member string) *module {
	_, rest, _ := strings.Cut(name, ".")
	defines := func(b *binding) bool { return b.Scope != nil }
	for folder := range upwards(path.Dir(file)) {
		root := l.byPath[folder]
		m := l.child(root, strings.ReplaceAll(rest, ".", "/"))
		if rest == "" || root.scope == nil || root.isPackage || m == nil || m.scope == nil || m.scope.File.Path == file {
			continue
		}
		if v := m.scope.variables[member]; v != nil && slices.ContainsFunc(v.bindings, defines) {
			return m
		}
	}
	return nil
}

// candidates returns the modules whose path has the suffix: first those whose root holds the file, and then the nearest.
func (l layout) candidates(file, suffix string) []*module {
	var above, elsewhere []*module
	isHidden := false // the file's own package hides the packages of that name in other services
	for folder := range upwards(path.Dir(file)) {
		own, below := l.byPath[folder], l.bySuffix[folderKey{folder: folder, name: suffix}]
		if below != nil && l.child(own, suffix) != nil {
			above = append(above, l.child(own, suffix))
		}
		if !isHidden {
			elsewhere = append(elsewhere, below...)
		}
		isHidden = isHidden || own.scope != nil && strings.HasPrefix(suffix, path.Base(folder)+"/") && l.isRoot(l.parent(own))
	}
	return append(above, elsewhere...)
}

// mayBeTopLevel reports whether the file can import the module by a name without dots.
func (l layout) mayBeTopLevel(m *module, file string) bool {
	// A folder of scripts, such as a Lambda function, may have a needless __init__.py.
	root := l.parent(m)
	isSibling := !root.isPackage && strings.HasPrefix(file, root.path+"/") && !strings.HasPrefix(file, m.path+"/")
	return m.isTopLevel || isSibling || l.isRoot(root)
}

func (l layout) isRoot(folder *module) bool {
	return folder.scope == nil && !folder.isPackage || folder.path == "." || path.Base(folder.path) == "src" || l.child(folder, "manage") != nil
}

// provides reports whether the module may have the member. An empty member stands for any.
func (l layout) provides(m *module, member string) bool {
	if member == "" {
		return m.scope != nil || m.isTopLevel
	}
	s := m.scope
	return s != nil && (s.variables[member] != nil || s.variables["*"] != nil || s.variables["__getattr__"] != nil || s.File.Gap != nil) ||
		l.child(m, member) != nil
}

// sourceRoot returns the folder that holds the file's outermost package.
func (l layout) sourceRoot(file string) string {
	root := path.Dir(file)
	for folder := range upwards(root) {
		if m := l.byPath[folder]; m.scope != nil || m.isPackage {
			root = path.Dir(folder)
		}
	}
	return root
}

func modulePath(file string) string {
	if path.Base(file) == "__init__.py" {
		return path.Dir(file)
	}
	return strings.TrimSuffix(file, path.Ext(file))
}

// upwards yields the folder and its ancestors, which end with ".".
func upwards(folder string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for yield(folder) && folder != "." {
			folder = path.Dir(folder)
		}
	}
}

// A folderIndex lists the items of a name at or below each folder.
type folderIndex[T any] map[folderKey][]T

type folderKey struct{ folder, name string }

func (index folderIndex[T]) add(folder, name string, item T) {
	for folder := range upwards(folder) {
		key := folderKey{folder: folder, name: name}
		index[key] = append(index[key], item)
	}
}

// nearest returns the items of the folder, or else of the first ancestor that has any.
func (index folderIndex[T]) nearest(folder, name string) []T {
	for folder := range upwards(folder) {
		if items := index[folderKey{folder: folder, name: name}]; items != nil {
			return items
		}
	}
	return nil
}
