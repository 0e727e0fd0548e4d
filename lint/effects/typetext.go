package effects

import (
	"go/types"
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/internal/naming"
)

// This file writes types as text, so that identical types have the same text in all packages.

// maxTypeDepth bounds the nesting in the text of a type.
const maxTypeDepth = 12

// typeText returns the text of a type. A type parameter is written by its index.
func typeText(t types.Type) string {
	var w typeWriter
	w.typ(t, 0)
	return w.String()
}

func typeTexts(list *types.TypeList) []string {
	var texts []string
	for i := range list.Len() {
		texts = append(texts, typeText(list.At(i)))
	}
	return texts
}

// signature returns the name and signature of a method. An unexported name includes its package.
func signature(f *types.Func) string {
	var w typeWriter
	if f.Exported() {
		w.WriteString(f.Name())
	} else {
		w.WriteString(qualified(f))
	}
	w.signature(f.Signature(), 0)
	return w.String()
}

// ref returns the reference to a type.
func ref(t types.Type) Ref {
	var r Ref
	t = types.Unalias(t)
	if pointer, ok := t.(*types.Pointer); ok {
		r.Ptr = true
		t = types.Unalias(pointer.Elem())
	}
	if n, ok := t.(*types.Named); ok {
		r.Name = qualified(n.Obj())
		r.Args = typeTexts(n.TypeArgs())
	} else {
		r.Name = typeText(t)
	}
	return r
}

type typeWriter struct{ strings.Builder }

func (w *typeWriter) typ(t types.Type, depth int) {
	if depth > maxTypeDepth {
		w.WriteString("…")
		return
	}
	switch t := types.Unalias(t).(type) {
	case nil:
		w.WriteString("?")
	case *types.TypeParam:
		w.WriteString(naming.TypeParam(t.Index()))
	case *types.Named:
		w.WriteString(qualified(t.Obj()))
		w.typeArgs(t.TypeArgs(), depth)
	case *types.Pointer:
		w.WriteString("*")
		w.typ(t.Elem(), depth+1)
	case *types.Slice:
		w.WriteString("[]")
		w.typ(t.Elem(), depth+1)
	case *types.Array:
		w.WriteString("[" + strconv.FormatInt(t.Len(), 10) + "]")
		w.typ(t.Elem(), depth+1)
	case *types.Map:
		w.WriteString("map[")
		w.typ(t.Key(), depth+1)
		w.WriteString("]")
		w.typ(t.Elem(), depth+1)
	case *types.Chan:
		keywords := [...]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}
		w.WriteString(keywords[t.Dir()])
		w.typ(t.Elem(), depth+1)
	case *types.Signature:
		w.WriteString("func")
		w.signature(t, depth)
	case *types.Interface:
		w.interfaceLiteral(t, depth)
	default:
		w.WriteString(types.TypeString(t, (*types.Package).Path))
	}
}

func (w *typeWriter) typeArgs(list *types.TypeList, depth int) {
	if list.Len() == 0 {
		return
	}
	w.WriteString("[")
	for i := range list.Len() {
		if i > 0 {
			w.WriteString(",")
		}
		w.typ(list.At(i), depth+1)
	}
	w.WriteString("]")
}

func (w *typeWriter) signature(sig *types.Signature, depth int) {
	w.tuple(sig.Params(), sig.Variadic(), depth)
	if sig.Results().Len() > 0 {
		w.tuple(sig.Results(), false, depth)
	}
}

func (w *typeWriter) tuple(tuple *types.Tuple, variadic bool, depth int) {
	w.WriteString("(")
	for i := range tuple.Len() {
		if i > 0 {
			w.WriteString(",")
		}
		t := tuple.At(i).Type()
		isLast := i == tuple.Len()-1
		if slice, ok := t.(*types.Slice); ok && variadic && isLast {
			w.WriteString("...")
			t = slice.Elem()
		}
		w.typ(t, depth+1)
	}
	w.WriteString(")")
}

func (w *typeWriter) interfaceLiteral(iface *types.Interface, depth int) {
	w.WriteString("interface{")
	for method := range iface.Methods() {
		w.WriteString(method.Name())
		w.signature(method.Signature(), depth+1)
		w.WriteString(";")
	}
	w.WriteString("}")
}
