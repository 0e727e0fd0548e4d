package jvm

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/jvm/internal/jackson"
	"github.com/evctl/evctl/lint/jvm/internal/message"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file tells what a class wrote before the change. The base branch is not compiled, so the names are
// read from the text on both sides. That reading is trusted only if, for the current text, it agrees with the class file.

// A history holds the classes of the sources, now and before the change.
type history struct {
	files   fs.FS
	current map[*project.Source][]*project.Declaration
	former  map[string][]*project.Declaration // by changed file
	gone    []*project.Declaration            // those of former that their file no longer has
	names   map[string]bool                   // the simple names of the classes on either side
}

func newHistory(files fs.FS, p *project.Project, o Options) *history {
	h := &history{files: files, current: map[*project.Source][]*project.Declaration{}, former: map[string][]*project.Declaration{}, names: map[string]bool{}}
	for _, file := range o.Changed {
		if !IsSource(file) {
			continue
		}
		source := &project.Source{File: file}
		h.former[file] = source.Declarations(o.Former)
		current := source.Declarations(files)
		for _, d := range h.former[file] {
			if declarationNamed(current, d.Name) == nil {
				h.gone = append(h.gone, d)
			}
		}
	}
	for _, class := range p.Classes {
		h.names[innermost(class.Name)] = true
	}
	return h
}

func innermost(class string) string { return class[strings.LastIndexAny(class, "/$")+1:] }

func declarationNamed(all []*project.Declaration, name string) *project.Declaration {
	if i := slices.IndexFunc(all, func(d *project.Declaration) bool { return d.Name == name }); i >= 0 {
		return all[i]
	}
	return nil
}

// declaration returns the current text of a class, or nil.
func (h *history) declaration(class *project.Class) *project.Declaration {
	if class.Source == nil {
		return nil
	}
	if h.current[class.Source] == nil {
		h.current[class.Source] = class.Source.Declarations(h.files)
	}
	return declarationNamed(h.current[class.Source], path.Base(class.Name))
}

// predecessor returns the former text of a class that has a current one, or nil for a new class. A class
// that was moved or renamed follows a class that is gone, and has its name or else more than half of its members.
func (h *history) predecessor(class *project.Class) *project.Declaration {
	now := h.declaration(class)
	former, isChanged := h.former[class.Source.File]
	if !isChanged {
		return now
	}
	if same := declarationNamed(former, now.Name); same != nil {
		return same
	}
	var best *project.Declaration
	mostKept := 0
	for _, d := range h.gone {
		if innermost(d.Name) == innermost(now.Name) {
			return d
		}
		kept := 0
		for _, m := range d.Members {
			if slices.ContainsFunc(now.Members, func(other project.Member) bool { return other.Name == m.Name }) {
				kept++
			}
		}
		if kept > mostKept && 2*kept >= len(d.Members) {
			best, mostKept = d, kept
		}
	}
	return best
}

// A table holds the shapes of a class, now and before the change.
type table struct {
	now, before []codefacts.Shape
	classes     []evctl.Position // of the project's classes among the shapes, and of their supertypes
	doubt       string           // what the former text does not tell

	naming, formerNaming jackson.Naming // of the mapper
}

func (d *describer) tableOf(s sent, root message.Content) table {
	mapper := s.mapper(d.index, root)
	t := table{naming: mapper.Naming, formerNaming: s.mapper(d.formerIndex, root).Naming}
	t.now = cloneShapes(d.index.Shapes(s.module, mapper, root.Class.Name))
	t.now = append(t.now, codefacts.Shape{}) // the last shape stands for the type of any lost field
	for i := range t.now {
		shape := &t.now[i]
		name, _, _ := strings.Cut(shape.Type, "[")
		shape.Type = typeName(name)
		former := *shape
		if class := d.Class(strings.ReplaceAll(name, ".", "/"), s.module); class != nil {
			former.Fields = d.readText(&t, shape, class)
		}
		t.before = append(t.before, former)
	}
	return t
}

// readText gives the fields of a shape their lines, and returns the fields that its class had before the change.
func (d *describer) readText(t *table, shape *codefacts.Shape, class *project.Class) []codefacts.Field {
	var current, former []*project.Declaration
	isChanged, losesSupertype, isReshaped := t.naming != t.formerNaming, false, false
	for _, c := range d.Lineage(class) {
		now := d.declaration(c)
		if now == nil {
			continue
		}
		before := cmp.Or(d.predecessor(c), now)
		current, former = append(current, now), append(former, before)
		isChanged = isChanged || before != now
		losesSupertype = losesSupertype || d.dropsClass(before.Extends, now.Extends)
		isReshaped = isReshaped || reshapes(before, now)
		t.classes = append(t.classes, evctl.Position{File: c.Source.File, Line: now.Line})
	}
	now := propertiesOf(current, t.naming)
	for i, f := range shape.Fields {
		if p, isRead := now.named(f.Name); isRead && f.Position.File != "" {
			shape.Fields[i].Position.Line = p.line
		}
	}
	if isReshaped {
		t.doubt = "a Jackson annotation of " + shape.Name + " has changed, which may take names away"
	}
	if !isChanged || shape.Writes != codefacts.Struct && shape.Writes != codefacts.Opaque {
		return shape.Fields
	}
	before := propertiesOf(former, t.formerNaming)
	switch {
	case losesSupertype:
		t.doubt = shape.Name + " no longer extends a class, whose names it may have lost"
	case d.replacesClass(before, now):
		t.doubt = "a field of " + shape.Name + " has another class than before, which may lack some names"
	case !now.agreeWith(*shape) && !now.keepAll(before):
		t.doubt = "a member of " + shape.Name + " has changed, and its source does not tell which JSON name it had"
		return shape.Fields
	}
	return formerFields(shape.Fields, before, now, len(t.now)-1)
}

// dropsClass reports whether only the former words of a type name one of the project's classes.
func (h *history) dropsClass(before, now []string) bool {
	return slices.ContainsFunc(before, func(word string) bool { return h.names[word] && !slices.Contains(now, word) })
}

func (h *history) replacesClass(before, now properties) bool {
	return slices.ContainsFunc(before, func(old property) bool {
		p, isKept := now.named(old.json)
		return old.isWritten && isKept && h.dropsClass(old.typ, p.typ)
	})
}

// formerFields removes the names that a change has added to some fields, and adds those that it has removed.
func formerFields(fields []codefacts.Field, before, now properties, opaque int) []codefacts.Field {
	former := slices.DeleteFunc(slices.Clone(fields), func(f codefacts.Field) bool {
		_, had := before.named(f.Name)
		_, has := now.named(f.Name)
		return has && !had
	})
	for _, p := range before {
		if _, has := now.named(p.json); p.isWritten && !has && !hasField(fields, p.json) {
			former = append(former, codefacts.Field{Name: p.json, Go: p.name, Shape: opaque})
		}
	}
	return former
}

func hasField(fields []codefacts.Field, name string) bool {
	return slices.ContainsFunc(fields, func(f codefacts.Field) bool { return f.Name == name })
}
