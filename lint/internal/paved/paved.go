// Package paved finds how a program uses pavedroad: which routes its middleware wraps,
// which options its parts are given, and whether their loops run.
package paved

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// maxDepth bounds the calls that a value is followed through.
const maxDepth = 6

// An Index holds the uses of the library in one program.
type Index struct {
	program *link.Program
	sites   map[string][]*link.Site // by role
	funcs   map[string]*link.Func   // by key

	scopes   []scope
	groups   map[string][]*link.Site // by the key of a function: the sites that give it a group
	lineages map[*link.Site]*routers
}

// New returns the index of a program, which is built once.
func New(p *link.Program) *Index { return link.Shared(p, build) }

func build(p *link.Program) *Index {
	x := &Index{program: p, sites: map[string][]*link.Site{}, funcs: map[string]*link.Func{},
		groups: map[string][]*link.Site{}, lineages: map[*link.Site]*routers{}}
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		x.funcs[f.Key] = f
		for _, s := range f.Sites {
			if role := Note(s, note.Role); role != "" {
				x.sites[role] = append(x.sites[role], s)
			}
		}
	}
	if len(x.sites[note.RoleWrap]) > 0 {
		x.findScopes()
	}
	return x
}

// Note returns a note of a site, or of the library's method that it calls through an interface.
func Note(s *link.Site, name string) string {
	if note := s.Notes[name]; note != "" {
		return note
	}
	for _, t := range s.Targets {
		if t.Library && t.Func.Func.Sites[0].Notes[name] != "" {
			return t.Func.Func.Sites[0].Notes[name]
		}
	}
	return ""
}

// Sites returns the sites with a role.
func (x *Index) Sites(role string) []*link.Site { return x.sites[role] }

// producer returns the site whose result a value of f is, or nil.
func (x *Index) producer(f *link.Func, v effects.Value) *link.Site {
	if v.Of != "" {
		f = x.funcs[v.Of]
	}
	if v.Kind != effects.Result || f == nil || v.Index >= len(f.Sites) {
		return nil
	}
	return f.Sites[v.Index]
}

// Runs reports whether the loop of what a constructor makes is started. A receiver of Run
// whose constructor is not known stands for every value of its part in the same command.
func (x *Index) Runs(constructor *link.Site) bool {
	return slices.ContainsFunc(x.sites[note.RoleRun], func(run *link.Site) bool {
		if made := x.Constructor(run); made != nil {
			return made.Pos == constructor.Pos
		}
		return x.runsPart(run, constructor.Notes[note.Part]) && !x.inOtherCommand(run, constructor)
	})
}

// runsPart looks at all targets, because one call through an interface can start several loops.
func (x *Index) runsPart(run *link.Site, part string) bool {
	return run.Notes[note.Part] == part || slices.ContainsFunc(run.Targets, func(t link.Target) bool {
		return t.Library && t.Func.Func.Sites[0].Notes[note.Part] == part
	})
}

func (x *Index) inOtherCommand(a, b *link.Site) bool {
	one, other := packageOf(a.In), packageOf(b.In)
	return one != other && x.funcs[one+".main"] != nil && x.funcs[other+".main"] != nil
}

func packageOf(f *link.Func) string { return catalog.Entry{Func: f.Key}.Package() }

// Constructor returns the site that made the receiver of a site, or nil if it is not known.
func (x *Index) Constructor(s *link.Site) *link.Site {
	if made := x.producer(s.In, s.Recv); made != nil && made.Notes[note.Role] == note.RoleNew {
		return made
	}
	return nil
}

// Deduplicates returns the use of an inbox's Handle to which a call of Consume passes its messages, or nil.
func (x *Index) Deduplicates(consume *link.Site) *link.Site {
	handlers := x.program.Registered(consume)
	for _, h := range handlers {
		if handle := x.Reaches(h, note.RoleHandle); handle != nil {
			return handle
		}
	}
	if v := consume.Roles[catalog.Func]; v.Kind == effects.FuncRef && len(handlers) > 0 {
		return nil
	}
	// Handle is passed as a value: here, or by a caller or a field.
	var found *link.Site
	for _, s := range x.sites[note.RoleHandle] {
		here := s.In == consume.In && s.Index < consume.Index
		if s.How == effects.Later && (here || found == nil && !x.inOtherCommand(s, consume)) {
			found = s
		}
	}
	return found
}

// Numbers returns the values that a site's option is given, with the default for zero and
// for none. It returns nil unless all are constants.
func (x *Index) Numbers(s *link.Site, fallback int64) (numbers []int64) {
	fields, ok := x.Options(s)
	for _, field := range fields {
		v := field.Roles[catalog.Value]
		n, err := strconv.ParseInt(v.Text, 10, 64)
		ok = ok && v.Kind == effects.Const && len(v.Parts) == 0 && err == nil
		numbers = append(numbers, cmp.Or(n, fallback))
	}
	switch {
	case !ok:
		return nil
	case len(numbers) == 0:
		return []int64{fallback}
	}
	return numbers
}

// Setters returns the sites that may give an option of a constructor another value than false.
func (x *Index) Setters(constructor *link.Site, option string) []*link.Site {
	fields, ok := x.option(constructor.In, constructor.Roles[catalog.Value], option, 0)
	if !ok {
		fields = x.sites[note.RoleField]
	}
	return slices.DeleteFunc(slices.Clone(fields), func(s *link.Site) bool {
		v := s.Roles[catalog.Value]
		return s.Notes[note.Option] != option || x.inOtherCommand(s, constructor) || v.Kind == effects.Const && v.Text == "false" && len(v.Parts) == 0
	})
}

// Options returns the sites that set a site's option. Ok is false if the options are neither a
// literal or local variable, nor the result of a function that returns one.
func (x *Index) Options(s *link.Site) (fields []*link.Site, ok bool) {
	return x.option(s.In, s.Roles[catalog.Value], s.Notes[note.Option], 0)
}

func (x *Index) option(f *link.Func, options effects.Value, name string, depth int) (fields []*link.Site, ok bool) {
	if made := x.producer(f, options); made != nil && len(made.Targets) == 1 && depth < maxDepth {
		callee := made.Targets[0].Func
		for _, returned := range callee.Returns {
			more, ok := x.option(callee, returned, name, depth+1)
			if !ok {
				return nil, false
			}
			fields = append(fields, more...)
		}
		ok = len(callee.Returns) > 0
	} else {
		ok = options.Kind == effects.Local && strings.Contains(options.Text, ".go:")
	}
	for _, s := range x.sites[note.RoleField] {
		if s.Notes[note.Option] == name && s.Recv.Kind == options.Kind && s.Recv.Text == options.Text && packageOf(s.In) == packageOf(f) {
			fields = append(fields, s)
		}
	}
	return fields, ok
}
