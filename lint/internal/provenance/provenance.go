// Package provenance follows the tags of an argument across calls: into the
// functions that return it, and to the callers that pass it.
package provenance

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/internal/tag"
	"github.com/evctl/evctl/lint/link"
)

// Limits of the calls that are followed.
const (
	maxCallers = 8
	maxCallees = 3
)

// An Index answers questions about the arguments of one program.
type Index struct {
	declarations map[string]*link.Func
	instances    map[string][]*link.Func // by key: a generic function once for each list of type arguments
	answers      map[question]bool
	patterns     map[string]*regexp.Regexp
}

type question struct {
	site *link.Site
	arg  int
	tag  string
}

// New indexes a program.
func New(p *link.Program) *Index {
	x := &Index{declarations: map[string]*link.Func{}, instances: map[string][]*link.Func{}, answers: map[question]bool{}, patterns: map[string]*regexp.Regexp{}}
	for _, f := range p.Funcs {
		if f.Outer == "" {
			x.declarations[f.Key], x.instances[f.Key] = f, append(x.instances[f.Key], f)
		}
	}
	return x
}

// Pattern compiles a regular expression on first use, so that none is compiled before main.
func (x *Index) Pattern(expr string) *regexp.Regexp {
	if x.patterns[expr] == nil {
		x.patterns[expr] = regexp.MustCompile(expr)
	}
	return x.patterns[expr]
}

// Tags returns the tags that an argument has within its function.
func Tags(s *link.Site, arg int) tag.Set { return tag.Parse(s.Notes[tag.Argument(arg)]) }

// Summary returns the tags of a function and its results.
func Summary(f *link.Func) tag.Set {
	for _, s := range slices.Backward(f.Sites) {
		if note := s.Notes[tag.Summary]; note != "" {
			return tag.Parse(note)
		}
	}
	return nil
}

// Declaration returns the declared function that is or contains f.
func (x *Index) Declaration(f *link.Func) *link.Func {
	if key, _, literal := strings.Cut(f.Key, "$"); literal && x.declarations[key] != nil {
		return x.declarations[key]
	}
	return f
}

// Callers returns the sites that call the declaration around f with their own arguments, and
// with any type arguments.
func (x *Index) Callers(f *link.Func) (callers []*link.Site) {
	for _, f := range x.instances[x.Declaration(f).Key] {
		for _, s := range f.Callers {
			if slices.ContainsFunc(s.Targets, func(t link.Target) bool { return t.Func == f && t.Arg < 0 }) {
				callers = append(callers, s)
			}
		}
	}
	return callers
}

// Holds reports whether an argument has a tag: in its function, from a callee, or from every caller.
func (x *Index) Holds(s *link.Site, arg int, name string) bool {
	q := question{s, arg, name}
	if answer, ok := x.answers[q]; ok {
		return answer
	}
	x.answers[q] = false // ends recursion
	tags := Tags(s, arg)
	params := tags.Values(tag.Param)
	if name == tag.Sorted {
		params = append(params, tags.Values(tag.Part)...)
	}
	x.answers[q] = x.fromCallees(s.In, tags, name, 0) || slices.ContainsFunc(params, func(param string) bool {
		i, _ := strconv.Atoi(param)
		callers := x.Callers(s.In)
		return len(callers) > 0 && !slices.ContainsFunc(callers, func(c *link.Site) bool { return !x.Holds(c, i, name) })
	})
	return x.answers[q]
}

// AnyHolds reports whether some argument of a site has a tag.
func (x *Index) AnyHolds(s *link.Site, name string) bool {
	for i := range s.Args {
		if x.Holds(s, i, name) {
			return true
		}
	}
	return false
}

func (x *Index) fromCallees(f *link.Func, tags tag.Set, name string, depth int) bool {
	if tags.Has(name) || depth == maxCallees {
		return tags.Has(name)
	}
	places := tags.Values(tag.Call)
	if len(places) == 0 {
		return false
	}
	for _, s := range slices.Concat(f.Sites, x.Declaration(f).Sites) {
		if slices.Contains(places, tag.Place(s.Pos.Line, s.Pos.Column)) && slices.ContainsFunc(s.Targets, func(t link.Target) bool {
			return x.fromCallees(t.Func, Summary(t.Func), name, depth+1)
		}) {
			return true
		}
	}
	return false
}

// Constant returns the tag of the one constant or duration that a value of f is for all callers, or "".
func (x *Index) Constant(f *link.Func, tags tag.Set) string { return x.constant(f, tags, 0) }

func (x *Index) constant(f *link.Func, tags tag.Set, depth int) string {
	if len(tags) != 1 || depth == maxCallers {
		return ""
	}
	param, isParam := strings.CutPrefix(tags[0], tag.Param)
	if !isParam {
		return tags.Only(tag.Constant, tag.Duration).String()
	}
	i, _ := strconv.Atoi(param)
	found := ""
	for _, c := range x.Callers(f) {
		value := x.constant(c.In, Tags(c, i), depth+1)
		if value == "" || found != "" && value != found {
			return ""
		}
		found = value
	}
	return found
}
