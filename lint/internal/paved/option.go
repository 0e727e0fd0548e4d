package paved

import (
	"cmp"
	"strconv"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file finds the values that a program gives the options of the library's constructors. An option is
// a field of a struct, and each assignment to it, also in a literal, is a site with RoleField. A site's option
// is the one that the catalogue names in the site's note Option.

// Numbers returns the values that a site's option is given, or nil unless all of them are integer constants.
// If the option is zero or is not set, its value is fallback.
func (x *Index) Numbers(s *link.Site, fallback int64) (numbers []int64) {
	fields, ok := x.Options(s)
	if !ok {
		return nil
	}
	if len(fields) == 0 {
		return []int64{fallback}
	}
	for _, field := range fields {
		v := field.Roles[catalog.Value]
		n, err := strconv.ParseInt(v.Text, 10, 64)
		if err != nil || !isConstant(v) {
			return nil
		}
		numbers = append(numbers, cmp.Or(n, fallback))
	}
	return numbers
}

// isConstant reports whether a value is one whole constant. A constant with parts may vary.
func isConstant(v effects.Value) bool { return v.Kind == effects.Const && len(v.Parts) == 0 }

// Setters returns the sites that may give an option of a constructor another value than false.
func (x *Index) Setters(constructor *link.Site, option string) (setters []*link.Site) {
	fields, ok := x.fieldsOf(operand(constructor, constructor.Roles[catalog.Value]), option, 0)
	if !ok { // the struct of options was not followed, so any assignment to the option may reach the constructor
		fields = x.sites[note.RoleField]
	}
	for _, s := range fields {
		v := s.Roles[catalog.Value]
		isFalse := isConstant(v) && v.Text == "false"
		enablesOption := s.Notes[note.Option] == option && !isFalse
		if enablesOption && !x.inOtherCommand(s, constructor) {
			setters = append(setters, s)
		}
	}
	return setters
}

// Options returns the sites that set a site's option. The result ok is true if these are all such sites. That is known
// if the struct of options is a literal or a local variable, or comes from a function that returns one.
func (x *Index) Options(s *link.Site) (fields []*link.Site, ok bool) {
	return x.fieldsOf(operand(s, s.Roles[catalog.Value]), s.Notes[note.Option], 0)
}

// fieldsOf returns the sites that set one field of a struct of options, and whether these are all.
// It follows the struct into the function that returns it, and depth counts those calls.
func (x *Index) fieldsOf(options trace.Operand, name string, depth int) (fields []*link.Site, ok bool) {
	call := x.funcs.Producer(options)
	hasSingleCallee := call != nil && len(call.Targets) == 1
	if !hasSingleCallee || depth >= maxDepth {
		// Only a struct that is made at a known place in the function has no assignments elsewhere.
		isLocal := options.Kind == effects.Local && naming.HasPlace(options.Text)
		return x.assignments(options, name), isLocal
	}
	callee := call.Targets[0].Func
	for _, returned := range trace.Operands(callee, callee.Returns...) {
		inCallee, areAll := x.fieldsOf(returned, name, depth+1)
		if !areAll {
			return nil, false
		}
		fields = append(fields, inCallee...)
	}
	resultsAreKnown := len(callee.Returns) > 0
	return append(fields, x.assignments(options, name)...), resultsAreKnown
}

// assignments returns the sites that set a field directly in a struct of options.
func (x *Index) assignments(options trace.Operand, name string) (fields []*link.Site) {
	for _, s := range x.sites[note.RoleField] {
		sameStruct := s.Recv.Kind == options.Kind && s.Recv.Text == options.Text
		setsField := sameStruct && s.Notes[note.Option] == name
		if setsField && packageOf(s.In) == packageOf(options.In) {
			fields = append(fields, s)
		}
	}
	return fields
}
