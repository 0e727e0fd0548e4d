package catalog

import (
	"fmt"
	"go/types"
	"path"
	"slices"
	"strings"
)

// A shape describes methods by name and signature, whichever type declares them. In a data file:
//
//	shape ExecContext func(context.Context,string,...any)(database/sql.Result,error)  query sql=1
type shape struct {
	method   string
	params   []string // types; "*" fits any type, and a final "..." any further parameters
	results  []string
	receiver string // a path.Match pattern for the name of the receiver's type
	imports  string // a package that the declaring package must import
	entry    Entry
}

// parseShape reads METHOD func(TYPE,…)(TYPE,…) EFFECTS… without any space in
// the signature.
func parseShape(fields []string) (shape, error) {
	method, signature, rest := fields[0], fields[1], fields[2:]
	lists, hasStart := strings.CutPrefix(signature, "func(")
	params, results, hasBothLists := strings.Cut(lists, ")(")
	results, hasEnd := strings.CutSuffix(results, ")")
	if !hasStart || !hasBothLists || !hasEnd {
		return shape{}, fmt.Errorf("%s: %s: want func(…)(…)", method, signature)
	}
	s := shape{method: method, params: list(params), results: list(results)}
	s.entry = parseEntry(append([]string{method}, rest...))
	// These two notes select the methods, and say nothing about a call.
	s.receiver, s.imports = s.entry.Notes["receiver"], s.entry.Notes["imports"]
	delete(s.entry.Notes, "receiver")
	delete(s.entry.Notes, "imports")
	return s, nil
}

// list splits a text at its commas. An empty text has no items.
func list(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, ",")
}

func (s shape) fits(f *types.Func) bool {
	signature := f.Signature()
	if signature.Recv() == nil || !s.fitsReceiver(signature.Recv().Type()) || !s.fitsPackage(f.Pkg()) {
		return false
	}
	return fitsTuple(s.params, signature.Params(), signature.Variadic()) && fitsTuple(s.results, signature.Results(), false)
}

func (s shape) fitsReceiver(t types.Type) bool {
	if s.receiver == "" {
		return true
	}
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		t = p.Elem()
	}
	named, ok := types.Unalias(t).(*types.Named)
	if !ok {
		return false
	}
	matched, _ := path.Match(s.receiver, named.Obj().Name()) // a malformed pattern matches nothing
	return matched
}

func (s shape) fitsPackage(p *types.Package) bool {
	if s.imports == "" {
		return true
	}
	if p == nil {
		return false
	}
	for _, imported := range p.Imports() {
		if imported.Path() == s.imports {
			return true
		}
	}
	return false
}

// fitsTuple reports whether the parameters or results of a signature match a list of type patterns.
func fitsTuple(want []string, have *types.Tuple, variadic bool) bool {
	for i := range have.Len() {
		isVariadicParam := variadic && i == have.Len()-1
		switch {
		case i >= len(want):
			return false
		case want[i] == "...":
			return true
		case want[i] != "*" && want[i] != typeName(have.At(i).Type(), isVariadicParam):
			return false
		}
	}
	unmatched := want[have.Len():]
	return len(unmatched) == 0 || slices.Equal(unmatched, []string{"..."})
}

// typeName writes a type with whole import paths and without aliases; the empty
// interface is any.
func typeName(t types.Type, variadic bool) string {
	switch t := types.Unalias(t).(type) {
	case *types.Pointer:
		return "*" + typeName(t.Elem(), false)
	case *types.Slice:
		if variadic {
			return "..." + typeName(t.Elem(), false)
		}
		return "[]" + typeName(t.Elem(), false)
	case *types.Interface:
		if t.Empty() {
			return "any"
		}
	}
	return types.TypeString(types.Unalias(t), nil)
}
