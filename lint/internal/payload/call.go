package payload

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

func (w *walker) call(e *ast.CallExpr) int {
	t := w.Info.TypeOf(e.Fun)
	if w.Info.Types[e.Fun].IsType() && len(e.Args) == 1 {
		return w.to(t, e.Args[0])
	}
	f := w.callee(e.Fun)
	sig, _ := cmp.Or[types.Type](t, types.Typ[types.Invalid]).Underlying().(*types.Signature)
	switch {
	case sig == nil || w.Info.Types[e.Fun].IsBuiltin():
		w.stmt(e.Fun)
		w.passed(e.Args)
		return unknown
	case f != nil && f.Pkg() != nil && !w.Own(f.Pkg().Path()) && !strings.Contains(f.Pkg().Path(), "."):
		return w.library(e, f)
	}
	var args []int
	var entry catalog.Entry
	if f != nil {
		args = []int{w.funcTerm(e.Fun, f)}
		entry, _ = w.catalog.Lookup(f.FullName())
	} else {
		args = []int{w.expr(e.Fun)}
	}
	guards := w.guards
	w.guards = slices.Concat(guards, w.subscription(e, entry))
	for i, arg := range e.Args {
		if sig.Variadic() && i == sig.Params().Len()-1 && !e.Ellipsis.IsValid() {
			args = append(args, w.add(opList, "", 0, w.passed(e.Args[i:])...))
			break
		}
		if i < sig.Params().Len() {
			args = append(args, w.to(sig.Params().At(i).Type(), arg))
		}
	}
	w.guards = guards
	foreign := f != nil && f.Pkg() != nil && !w.Own(f.Pkg().Path())
	if foreign || f != nil && w.out.Terms[args[0]].Op == opMethod { // the body of an own function shows more
		w.publish(e, entry, args)
	}
	if n := len(args); foreign {
		if term, ok := w.clientCall(e, f, args); ok {
			return term
		} else if n > 2 && decodes(sig) && !entry.Has(catalog.Publish) {
			w.decode(e, args[n-2], args[n-1], true)
		}
	}
	if f != nil && f.Pkg() != nil && (f.Pkg().Path() == note.EnvelopePackage || f.Pkg().Path() == note.LibraryPackage+"/inbox" || entry.Has(catalog.Publish)) {
		w.handedOver(args[1:])
	}
	call := w.add(opCall, "", 0, args...)
	w.out.Calls = append(w.out.Calls, w.site(e, call))
	return call
}

// decodes reports whether a function ends like Unmarshal: with bytes and an interface, and an error as its result.
func decodes(sig *types.Signature) bool {
	n := sig.Params().Len()
	if n < 2 || sig.Results().Len() != 1 {
		return false
	}
	data, ok := sig.Params().At(n - 2).Type().Underlying().(*types.Slice)
	return ok && isByte(data.Elem()) && types.IsInterface(sig.Params().At(n-1).Type())
}

// library returns the term of a call of the standard library.
func (w *walker) library(e *ast.CallExpr, f *types.Func) int {
	recv, n := w.receiver(e.Fun, f), len(e.Args)
	if key := funcKey(f); key == "bytes.Buffer.Bytes" || key == "bytes.Buffer.String" {
		return recv
	} else if n == 0 {
		return unknown
	}
	param := func(i int) int { return w.to(types.Universe.Lookup("any").Type(), e.Args[i]) }
	switch key := funcKey(f); {
	case key == "encoding/json.Marshal", key == "encoding/json.MarshalIndent":
		return w.encode(e, param(0))
	case key == "encoding/json.Encoder.Encode":
		_, selector := w.nameOf(e.Fun)
		encoded := w.encode(e, param(0))
		if made, ok := selector.X.(*ast.CallExpr); ok && len(made.Args) == 1 && w.callee(made.Fun) != nil && funcKey(w.callee(made.Fun)) == "encoding/json.NewEncoder" {
			w.overwrite(made.Args[0], encoded)
		}
	case key == "encoding/json.NewDecoder", key == "bytes.NewReader", key == "bytes.NewBuffer", key == "bytes.Clone", key == "strings.NewReader":
		return w.expr(e.Args[0])
	case key == "encoding/json.Decoder.Decode":
		w.decode(e, recv, param(0), false)
	case n == 2 && decodes(f.Signature()):
		w.decode(e, w.expr(e.Args[0]), param(1), key != "encoding/json.Unmarshal")
	default:
		w.passed(e.Args)
	}
	return unknown
}

// encode returns the term of a value's JSON. A team's own envelope is a message, wherever it goes.
func (w *walker) encode(at ast.Node, value int) int {
	encoded := w.add(opJSON, "", 0, value)
	if box := w.out.Terms[value]; box.Op == opBox && isOwnEnvelope(codefacts.Payload{Shapes: w.shapes, Shape: box.Index}) {
		w.built(at, w.add(opWith, bodyField, 0, zero, encoded))
	}
	return encoded
}

// overwrite gives a value to the local variable that an argument points to.
func (w *walker) overwrite(pointer ast.Expr, value int) {
	if address, ok := pointer.(*ast.UnaryExpr); ok && address.Op == token.AND {
		pointer = address.X
	} else if t := w.Info.TypeOf(pointer); t == nil || types.IsInterface(t) {
		return
	}
	if variable, field := w.place(pointer); variable != nil && field == "" && globalKey(variable) == "" {
		w.values[variable] = value
	}
}

// handedOver drops the reads of messages' bodies that are only validated, given to an inbox or published again.
func (w *walker) handedOver(terms []int) {
	w.out.Reads = slices.DeleteFunc(w.out.Reads, func(at site) bool {
		return w.out.Terms[at.Term].Text == bodyField && slices.Contains(terms, at.Term)
	})
}

// passed returns the terms of arguments that are only measured, logged or stored: those of
// the standard library, and variadic ones. A payload among them is not decoded.
func (w *walker) passed(args []ast.Expr) (terms []int) {
	for _, arg := range args {
		before, term := len(w.out.Reads), w.expr(arg)
		if terms = append(terms, term); len(w.out.Reads) == before+1 && w.out.Reads[before].Term == term {
			w.out.Reads = slices.Delete(w.out.Reads, before, before+1)
		}
	}
	return terms
}

func (w *walker) decode(at *ast.CallExpr, data, target int, foreign bool) {
	s := w.site(at, data)
	s.Target, s.Foreign = target, foreign
	w.out.Decodes = append(w.out.Decodes, s)
	w.overwrite(at.Args[len(at.Args)-1], w.add(opDecoded, "", 0, data, target))
}
