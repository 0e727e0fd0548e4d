package main

import (
	"fmt"
	"go/types"
	"iter"
	"slices"
	"strings"
)

// typeString formats a type without what clients cannot depend on: aliases, and
// the names of parameters and type parameters. It adds each named type that it meets.
func (s scope) typeString(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		s.addType(t.Origin().Obj())
		name := t.Obj().Name()
		if pkg := t.Obj().Pkg(); pkg != nil && pkg != s.pkg {
			name = s.shortPath(pkg) + "." + name
		}
		return name + brackets(each(t.TypeArgs().Types(), s.typeString))
	case *types.Basic:
		return types.Typ[t.Kind()].Name() // byte is uint8
	case *types.TypeParam:
		return fmt.Sprintf("$%d", t.Index())
	case *types.Pointer:
		return "*" + s.typeString(t.Elem())
	case *types.Slice:
		return "[]" + s.typeString(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), s.typeString(t.Elem()))
	case *types.Map:
		return "map[" + s.typeString(t.Key()) + "]" + s.typeString(t.Elem())
	case *types.Chan:
		keyword := map[types.ChanDir]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}
		return keyword[t.Dir()] + s.typeString(t.Elem())
	case *types.Signature:
		return "func" + s.signature(t)
	case *types.Struct:
		fields := each(t.Fields(), func(f *types.Var) string { return f.Name() + " " + s.typeString(f.Type()) })
		return "struct{" + strings.Join(fields, "; ") + "}"
	case *types.Interface:
		return s.interfaceString(t)
	default:
		return t.String()
	}
}

func (s scope) interfaceString(t *types.Interface) string {
	elements := slices.Compact(each(t.Methods(), func(m *types.Func) string {
		if !m.Exported() {
			return "unexported methods"
		}
		return m.Name() + s.signature(m.Signature())
	}))
	if !t.IsMethodSet() {
		elements = append(elements, each(t.EmbeddedTypes(), s.typeString)...)
	}
	if len(elements) == 0 {
		return "any"
	}
	return "interface{" + strings.Join(elements, "; ") + "}"
}

func (s scope) signature(sig *types.Signature) string {
	typeOf := func(v *types.Var) string { return s.typeString(v.Type()) }
	params, results := each(sig.Params().Variables(), typeOf), each(sig.Results().Variables(), typeOf)
	if last := len(params) - 1; sig.Variadic() {
		params[last] = "..." + strings.TrimPrefix(params[last], "[]")
	}
	text := s.typeParams(sig.TypeParams()) + "(" + strings.Join(params, ", ") + ")"
	switch len(results) {
	case 0:
		return text
	case 1:
		return text + " " + results[0]
	}
	return text + " (" + strings.Join(results, ", ") + ")"
}

func (s scope) typeParams(list *types.TypeParamList) string {
	return brackets(each(list.TypeParams(), func(p *types.TypeParam) string {
		return s.typeString(p) + " " + s.typeString(p.Constraint())
	}))
}

func brackets(items []string) string {
	if len(items) == 0 {
		return ""
	}
	return "[" + strings.Join(items, ", ") + "]"
}

func each[T any](items iter.Seq[T], format func(T) string) (texts []string) {
	for item := range items {
		texts = append(texts, format(item))
	}
	return texts
}
