package protobuf

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// A loader finds the files of one schema and has each compiled after those that
// it imports.
type loader struct {
	compiler *Compiler
	schema   *evctl.Schema
	imports  role             // of all files but the root
	root     string           // the schema's own name for the compiler
	units    map[string]*unit // by import path
	path     []string         // from the root to the file that is being loaded
	bytes    int
	stubs    map[string]*evctl.Schema // see stubsFor
}

func newLoader(c *Compiler, s *evctl.Schema, imports role) *loader {
	l := &loader{compiler: c, schema: s, imports: imports, root: s.File, units: map[string]*unit{}, stubs: stubsFor(s.Opaque)}
	if _, taken := s.Refs[l.root]; taken || l.root == "" {
		l.root += "#schema" // no import path of ours
	}
	return l
}

// load compiles a file of the schema and what it imports. What is wrong with
// the texts stands in the units; the error is that the schema is too large, or
// that ctx ended.
func (l *loader) load(ctx context.Context, name string, as role) (*unit, error) {
	if err := ctx.Err(); err != nil {
		return nil, context.Cause(ctx)
	}
	text := l.source(name).Text
	if l.bytes += len(text); l.bytes > MaxBytes || len(l.units)+len(l.path) >= MaxFiles {
		return nil, atFault(l.schema, "the schema and its imports are over the limit of %d bytes or %d files", MaxBytes, MaxFiles)
	}
	l.path = append(l.path, name)
	defer func() { l.path = l.path[:len(l.path)-1] }()
	own, paths := l.compiler.scan(text)
	job := job{name: name, role: as, compiler: l.compiler}
	if as == proposed && needsConfluentOptions(l.schema, paths) {
		job.implied, paths = []string{confluentOptions}, append(slices.Clip(paths), confluentOptions)
	}
	for _, path := range paths {
		dep, err := l.dependency(ctx, path)
		if err != nil {
			return nil, err
		}
		job.imports = append(job.imports, dep)
	}
	if err := l.addStubs(ctx, &job); err != nil {
		return nil, err
	}
	key := own.appendTo(appendText(make([]byte, 0, 1024), name))
	key = appendText(key, strings.Join(job.opaque, "\n"))
	for _, dep := range job.imports {
		var d digest
		if dep.unit != nil {
			d = dep.unit.digest
		}
		key = d.appendTo(appendText(appendText(key, dep.path), dep.refusal))
	}
	u := l.compiler.unit(l.compiler.digest(key), as)
	u.done.Do(func() {
		job.tree = l.compiler.tree(name, text, own)
		u.compile(job)
		l.compiler.weigh(u, len(text))
	})
	l.units[name] = u
	return u, nil
}

// A dependency is an import: a unit, or why there is none.
type dependency struct {
	path    string
	unit    *unit
	refusal string
	missing bool // no file has this path; there is no refusal
}

func (l *loader) dependency(ctx context.Context, path string) (dependency, error) {
	if at := slices.Index(l.path, path); at >= 0 {
		cycle := `"` + strings.Join(append(slices.Clone(l.path[at:]), path), `" -> "`) + `"`
		return dependency{path: path, refusal: "cycle found in imports: " + cycle}, nil
	}
	if u := l.units[path]; u != nil {
		return dependency{path: path, unit: u}, nil
	}
	if l.source(path) == nil {
		if u := l.compiler.standard(path); u != nil {
			l.units[path] = u
			return dependency{path: path, unit: u}, nil
		}
		return dependency{path: path, missing: true}, nil
	}
	u, err := l.load(ctx, path, l.imports)
	return dependency{path: path, unit: u}, err
}

// source returns the text of a file: the schema's own, one of its references, or
// a bundled one; nil if there is none.
func (l *loader) source(name string) *evctl.Schema {
	if name == l.root {
		return l.schema
	}
	if s := cmp.Or(l.schema.Refs[name], l.stubs[name]); s != nil {
		return s
	}
	return bundled(name)
}

// files maps the paths of our texts to their files, for positions.
func (l *loader) files() map[string]string {
	files := map[string]string{l.root: l.schema.File}
	for name, s := range l.schema.Refs {
		if files[name] = s.File; s.File == "" {
			files[name] = name
		}
	}
	return files
}

// problems returns all that is wrong with the files loaded, or nil.
func (l *loader) problems() error {
	files := l.files()
	var list []Problem
	for name, u := range l.units {
		for _, p := range u.problems {
			if p.Position.File = files[name]; p.Position.File == "" && name != l.root {
				p.Position.File = name // a bundled file
			}
			list = append(list, p)
		}
	}
	return syntaxError(list)
}

// besides compiles the documents that the schema holds and does not import, as
// far as they fit together with it. No problem of theirs is the schema's.
func (l *loader) besides(ctx context.Context) []*unit {
	var units []*unit
	for _, name := range slices.Sorted(maps.Keys(l.schema.Refs)) {
		if l.units[name] != nil {
			continue
		}
		if u, err := l.load(ctx, name, l.imports); err == nil && u.file != nil {
			units = append(units, u)
		}
	}
	return units
}
