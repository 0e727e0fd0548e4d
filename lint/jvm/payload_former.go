package jvm

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/jackson"
	"github.com/evctl/evctl/lint/jvm/internal/message"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file tells what a class wrote before the change. The base branch is not compiled, so the names are
// read from the text on both sides. That reading is trusted only if, for the current text, it agrees with the class file.

// A history holds the classes of the sources, now and before the change.
type history struct {
	files    fs.FS
	current  map[*project.Source][]*project.Declaration
	former   map[string][]*project.Declaration // by changed file
	gone     []*project.Declaration            // those of former that their file no longer has
	names    map[string]bool                   // the simple names of the classes on either side
	remapped []*project.Module                 // those whose code sets up a mapper differently

	configurations []string // the changed files of settings
}

func newHistory(files fs.FS, p *project.Project, o Options) *history {
	h := &history{files: files, current: map[*project.Source][]*project.Declaration{}, former: map[string][]*project.Declaration{}, names: map[string]bool{}}
	for _, file := range o.Changed {
		if codefacts.IsJVMConfiguration(file) {
			h.configurations = append(h.configurations, file)
		}
		if !IsSource(file) {
			continue
		}
		for _, m := range p.Modules {
			if strings.HasPrefix(file, path.Join(m.Dir, "src")+"/") && !slices.Equal(mapperCalls(o.Former, file), mapperCalls(files, file)) {
				h.remapped = append(h.remapped, m)
			}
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

// mapperCall matches the code that may change the names which a mapper writes: a setting, or a bean that replaces the framework's mapper.
var mapperCall = regexp.MustCompile(`(?:[pP]ropertyNamingStrategy|(?:setV|\.v)isibility|[mM]ixIn\w*|addSerializer|DefaultTyping\w*)\s*(?:\([^)]*|=.*)` +
	`|WRAP_ROOT_VALUE|@Bean[^{=;]*(?:Object|Json)Mapper(?:\s+\w+\(|\s*[{=])`)

// mapperCalls returns the matches of mapperCall in a source that names Jackson, without their spaces.
func mapperCalls(files fs.FS, file string) (calls []string) {
	text := project.Text(files, file)
	if !strings.Contains(text, "ackson") {
		return nil
	}
	for _, call := range mapperCall.FindAllString(text, -1) {
		calls = append(calls, strings.Join(strings.Fields(call), ""))
	}
	return calls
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

// isNew reports whether the change adds a class, or else the source that sends a library's class. Without a base, all are new.
func (h *history) isNew(class *project.Class, sender string) bool {
	if h.declaration(class) != nil {
		return h.predecessor(class) == nil
	}
	former, isChanged := h.former[sender]
	return isChanged && former == nil
}

// A table holds the shapes of a class, now and before the change.
type table struct {
	now, before []codefacts.Shape
	via         []evctl.Position // the files of the changed classes and of the mapper; unlike calls, they have no line
	doubt       string           // what the former text does not tell

	naming, formerNaming jackson.Naming // of the mapper
}

func (d *describer) tableOf(s sent, root message.Content) table {
	mapper, formerMapper := s.mapper(d.index, root), s.mapper(d.formerIndex, root)
	t := table{naming: mapper.Naming, formerNaming: formerMapper.Naming}
	files := mapper.Files
	if !reflect.DeepEqual(mapper, formerMapper) {
		files = slices.Concat(files, d.configurations)
	}
	for _, file := range files {
		t.via = append(t.via, evctl.Position{File: file})
	}
	isReconfigured := mapper.Unknown != "" && !reflect.DeepEqual(d.index.Configured(s.module), d.formerIndex.Configured(s.module))
	isRemapped := isReconfigured || slices.ContainsFunc(d.remapped, s.module.RunsWith)
	if isRemapped && !d.isNew(root.Class, s.Position.File) {
		t.doubt = "the settings of a mapper have changed, so " + innermost(root.Class.Name) + " may have lost names"
	}
	signature := fmt.Sprintf(cmp.Or(root.Container, "%s"), "L"+root.Class.Name+";")
	t.now = cloneShapes(d.index.Shapes(s.module, mapper, signature))
	t.now = append(t.now, codefacts.Shape{}) // the last shape stands for the type of any lost field
	for i := range t.now {
		shape := &t.now[i]
		name, _, _ := strings.Cut(shape.Type, "[")
		shape.Type = typeName(name)
		former := *shape
		if class := d.Class(strings.ReplaceAll(name, ".", "/"), s.module); class != nil {
			former.Fields = d.readText(&t, shape, class)
			if shape.Writes == codefacts.Opaque {
				d.readHeld(&t, classfile.Type{Name: class.Name}, s.module, map[*project.Class]bool{})
			}
		}
		t.before = append(t.before, former)
	}
	return t
}

// readHeld reads the text of each class that a value of unknown JSON may be or hold. No shape shows those classes, so a lost name is a doubt.
func (d *describer) readHeld(t *table, typ classfile.Type, from *project.Module, seen map[*project.Class]bool) {
	for _, argument := range typ.Arguments {
		d.readHeld(t, argument, from, seen)
	}
	declared := d.Class(typ.Name, from)
	if declared == nil || declared.Source == nil || seen[declared] {
		return
	}
	seen[declared] = true
	for _, class := range d.Instances(declared, from) {
		d.readText(t, &codefacts.Shape{Name: innermost(class.Name)}, class)
		for _, c := range d.Lineage(class) {
			for _, f := range c.Fields {
				if !f.Flags.Has(classfile.Static) {
					d.readHeld(t, classfile.ParseType(cmp.Or(f.Signature, f.Descriptor)), from, seen)
				}
			}
		}
	}
}

// readText gives the fields of a shape their lines, and returns the fields that its class had before the change.
func (d *describer) readText(t *table, shape *codefacts.Shape, class *project.Class) []codefacts.Field {
	var current, former []*project.Declaration
	isChanged, isInDoubt := t.naming != t.formerNaming, false
	for _, c := range d.Lineage(class) {
		now := d.declaration(c)
		if now == nil {
			continue
		}
		before := cmp.Or(d.predecessor(c), now)
		current, former = append(current, now), append(former, before)
		isChanged = isChanged || before != now
		isInDoubt = isInDoubt || d.dropsClass(before.Extends, now.Extends) || reshapes(before, now)
		if !now.Equal(d.predecessor(c)) {
			t.via = append(t.via, evctl.Position{File: c.Source.File})
		}
	}
	now := propertiesOf(current, t.naming)
	for i, f := range shape.Fields {
		if p, isRead := now.named(f.Name); isRead && f.Position.File != "" {
			shape.Fields[i].Position.Line = p.line
		}
	}
	before := propertiesOf(former, t.formerNaming)
	isCompared := isChanged && (shape.Writes == codefacts.Struct || shape.Writes == codefacts.Opaque)
	isMisread := isCompared && !now.agreeWith(*shape) && !now.keepAll(before)
	if isInDoubt || isMisread || isCompared && d.replacesClass(before, now) {
		t.doubt = shape.Name + " has changed, and its source does not tell which JSON names it had"
	}
	if !isCompared || isMisread {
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
