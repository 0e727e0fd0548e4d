package protoedit

import (
	"bytes"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// A Reader sketches each text once, however many states and subjects share it. The zero value is
// ready, and safe for concurrent use.
type Reader struct{ sketches sync.Map }

func (r *Reader) sketch(s *evctl.Schema) *protobuf.Sketch {
	if len(s.Text) == 0 {
		return &protobuf.Sketch{}
	}
	read, known := r.sketches.Load(&s.Text[0])
	if !known {
		read, _ = r.sketches.LoadOrStore(&s.Text[0], sync.OnceValue(func() *protobuf.Sketch { return protobuf.ReadSketch(s.Text) }))
	}
	return read.(func() *protobuf.Sketch)()
}

// files returns the sketch of a schema's own file, and then those of its imports.
func (r *Reader) files(s *evctl.Schema) []*protobuf.Sketch {
	files := append(make([]*protobuf.Sketch, 0, len(s.Refs)+1), r.sketch(s))
	for _, ref := range s.Refs {
		files = append(files, r.sketch(ref))
	}
	return files
}

func typesOf(files []*protobuf.Sketch) map[string]*protobuf.SketchedType {
	types := map[string]*protobuf.SketchedType{}
	for _, file := range files {
		for _, t := range file.Types {
			types[t.Name] = t
		}
	}
	return types
}

// meanings returns every type that a name may stand for in a scope.
func meanings[T any](types map[string]T, scope, written string) (names []string) {
	if absolute, ok := strings.CutPrefix(written, "."); ok {
		scope, written = "", absolute
	}
	for buffer := make([]byte, 0, 256); written != ""; scope = parent(scope) {
		name := bytes.TrimPrefix(append(append(append(buffer, scope...), '.'), written...), []byte("."))
		if _, declared := types[string(name)]; declared {
			names = append(names, string(name))
		}
		if scope == "" {
			break
		}
	}
	return names
}

func parent(name string) string { return name[:max(strings.LastIndexByte(name, '.'), 0)] }

// A past is all that the published states of a subject declare.
type past struct {
	types map[string]*pastType
	files map[*protobuf.Sketch]bool
	roots map[*protobuf.Sketch]bool // the subject's own files
}

// A pastType holds every member that a type has had.
type pastType struct {
	members map[string][]protobuf.Member // by number
	names   map[string]bool
	last    []protobuf.Member
	wasOwn  bool // the subject's own file has declared the type
}

func (p *past) add(file *protobuf.Sketch, isRoot bool) {
	if p.files[file] && (!isRoot || p.roots[file]) {
		return
	}
	p.files[file] = true
	if isRoot {
		p.roots[file] = true
	}
	for _, t := range file.Types {
		known := p.types[t.Name]
		if known == nil {
			known = &pastType{members: map[string][]protobuf.Member{}, names: map[string]bool{}}
			p.types[t.Name] = known
		}
		for i, m := range t.Members {
			isUnchanged := i < len(known.last) && known.last[i] == m
			if !isUnchanged && !slices.Contains(known.members[m.Number], m) {
				known.members[m.Number] = append(known.members[m.Number], m)
				known.names[m.Name] = true
			}
		}
		known.last, known.wasOwn = t.Members, known.wasOwn || isRoot
	}
}

// partners returns, for each type of a new schema, the past types that the engine may compare it
// with: by name, as the subject's message, as a renamed message, or as the types of two fields with one number.
func (p *past) partners(root *protobuf.Sketch, types map[string]*protobuf.SketchedType) map[string][]string {
	partners := map[string][]string{}
	var pair func(name, former string)
	pair = func(name, former string) {
		if types[name] == nil || p.types[former] == nil || slices.Contains(partners[name], former) {
			return
		}
		partners[name] = append(partners[name], former)
		for _, m := range types[name].Members {
			for _, held := range meanings(types, name, m.Type) {
				for _, was := range p.types[former].members[m.Number] {
					for _, formerHeld := range meanings(p.types, former, was.Type) {
						pair(held, formerHeld)
					}
				}
			}
		}
	}
	for name := range types {
		pair(name, name)
	}
	for old := range p.roots {
		if len(old.Messages) > 0 && len(root.Messages) > 0 && !slices.Contains(root.Messages, old.Messages[0]) {
			pair(root.Messages[0], old.Messages[0])
		}
		for _, former := range old.Messages {
			for i := 0; types[former] == nil && i < len(root.Messages); i++ {
				if name := root.Messages[i]; p.types[name] != nil && !slices.Contains(old.Messages, name) {
					pair(name, former)
				}
			}
		}
		if old.Package != root.Package {
			for name := range types {
				pair(name, repackaged(name, root, old))
			}
		}
	}
	return partners
}

// repackaged returns the name that a type of one file has in the package of another.
func repackaged(name string, from, to *protobuf.Sketch) string {
	return strings.TrimPrefix(to.Package+"."+strings.TrimPrefix(name, from.Package+"."), ".")
}

// holders returns the given types, and those from which fields have led to one of them.
func (p *past) holders(names []string) map[string]bool {
	heldBy := map[string][]string{}
	for name := range p.types {
		for _, held := range p.held(name) {
			heldBy[held] = append(heldBy[held], name)
		}
	}
	found := map[string]bool{}
	for ; len(names) > 0; names = names[1:] {
		if !found[names[0]] {
			found[names[0]] = true
			names = append(names, heldBy[names[0]]...)
		}
	}
	return found
}

// held returns the types that the fields of a type have held.
func (p *past) held(name string) (names []string) {
	for _, members := range p.types[name].members {
		for _, m := range members {
			names = append(names, meanings(p.types, name, m.Type)...)
		}
	}
	return names
}
