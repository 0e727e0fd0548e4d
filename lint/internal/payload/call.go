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
	case w.Info.Types[e.Fun].IsBuiltin():
		return w.builtin(e)
	case sig == nil:
		w.stmt(e.Fun)
		w.useAll(e.Args, lost)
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
	guards, given := w.guards, []int(nil) // given has one term for each argument
	w.guards = slices.Concat(guards, w.subscription(e, entry))
	for i, arg := range e.Args {
		if sig.Variadic() && i >= sig.Params().Len()-1 && !e.Ellipsis.IsValid() {
			given = append(given, w.expr(arg))
		} else if i < sig.Params().Len() {
			given = append(given, w.to(sig.Params().At(i).Type(), arg))
		}
	}
	w.guards = guards
	fixed := len(given)
	if sig.Variadic() && !e.Ellipsis.IsValid() {
		fixed = min(fixed, sig.Params().Len()-1)
	}
	if args = append(args, given[:fixed]...); fixed < len(given) {
		args = append(args, w.add(opList, "", 0, given[fixed:]...))
	}
	foreign := f != nil && f.Pkg() != nil && !w.Own(f.Pkg().Path())
	abstract := f != nil && w.out.Terms[args[0]].Op == opMethod
	if foreign || abstract { // the body of an own function shows more
		w.publish(e, entry, args)
	}
	fate := w.fateIn(e, f)
	if n := len(args); foreign {
		if term, ok := w.clientCall(e, f, args); ok {
			return term
		} else if n > 2 && decodes(sig) && !entry.Has(catalog.Publish) {
			w.decode(e, args[n-2], args[n-1], true)
			fate = spent
		}
	}
	call := w.add(opCall, "", 0, args...)
	w.out.Calls = append(w.out.Calls, w.site(e, call))
	handed := entry.Has(catalog.Publish) || f != nil && f.Pkg() != nil && (f.Pkg().Path() == note.EnvelopePackage || f.Pkg().Path() == note.LibraryPackage+"/inbox")
	if handed || abstract && !foreign && w.offer(e, f, given, call) {
		fate = spent
	}
	for i, term := range given {
		u := use{Term: term, Fate: fate}
		if i < fixed && !handed && (fate == lost || !foreign) { // the items of a list are not followed
			u.Call = call
		}
		w.meets(e.Args[i], u)
	}
	return call
}

// builtin returns the term of a call of a built-in function. A copy of bytes stands for them.
func (w *walker) builtin(e *ast.CallExpr) int {
	name, _ := w.nameOf(e.Fun)
	switch {
	case name == nil:
	case name.Name == "copy" && len(e.Args) == 2 && isBytes(w.Info.TypeOf(e.Args[0])):
		if _, whole := e.Args[0].(*ast.Ident); whole {
			w.overwrite(e.Args[0], w.expr(e.Args[1]))
			return unknown
		}
	case name.Name == "append" && e.Ellipsis.IsValid() && len(e.Args) == 2 && isBytes(w.Info.TypeOf(e)):
		head, tail := w.use(e.Args[0], lost), w.expr(e.Args[1])
		if t := w.out.Terms[head]; head == zero || t.Op == opList && len(t.Args) == 0 {
			return tail
		}
		w.meets(e.Args[1], use{Term: tail, Fate: lost})
		return unknown
	case name.Name != "append" && name.Name != "new":
		w.useAll(e.Args, spent)
		return unknown
	}
	w.useAll(e.Args, lost)
	return unknown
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
	if key := funcKey(f); (key == "bytes.Buffer.Bytes" || key == "bytes.Buffer.String") && recv != zero { // other methods may have filled it
		return recv
	} else if n == 0 {
		return unknown
	}
	param := func(i int) int { return w.to(types.Universe.Lookup("any").Type(), e.Args[i]) }
	switch key := funcKey(f); {
	case key == "encoding/json.Marshal", key == "encoding/json.MarshalIndent":
		return w.encode(e, param(0), true)
	case key == "encoding/json.NewEncoder":
		encoder := w.add(opUnknown, "", 0)
		w.expr(e.Args[0])
		w.writers[encoder] = e.Args[0]
		return encoder
	case key == "encoding/json.Encoder.Encode":
		writer := w.writers[recv]
		if encoded := w.encode(e, param(0), writer != nil && w.carries(w.Info.TypeOf(writer))); writer != nil {
			w.overwrite(writer, encoded)
		}
	case keepsContent(key):
		w.useAll(e.Args[1:], spent)
		return w.expr(e.Args[0])
	case key == "encoding/json.Decoder.Decode":
		w.decode(e, recv, param(0), false)
	case n == 2 && decodes(f.Signature()):
		w.decode(e, w.expr(e.Args[0]), param(1), key != "encoding/json.Unmarshal")
	default:
		w.useAll(e.Args, w.fateIn(e, f))
	}
	return unknown
}

// keepsContent reports whether the result of a function of the standard library holds the JSON of its first argument.
func keepsContent(key string) bool {
	switch key {
	case "encoding/json.NewDecoder", "bytes.NewReader", "bytes.NewBuffer", "bytes.NewBufferString", "strings.NewReader", "bufio.NewReader",
		"bytes.Clone", "slices.Clone", "bytes.TrimSpace", "bytes.Trim", "bytes.TrimLeft", "bytes.TrimRight", "bytes.TrimPrefix", "bytes.TrimSuffix",
		"io.ReadAll", "io/ioutil.ReadAll", "io.NopCloser", "io.LimitReader", "compress/gzip.NewReader", "compress/zlib.NewReader", "compress/flate.NewReader",
		"encoding/base64.Encoding.DecodeString", "encoding/base64.Encoding.EncodeToString":
		return true
	}
	return false
}

// encode returns the term of a value's JSON. A team's own envelope is a message if the bytes are kept.
func (w *walker) encode(at ast.Node, value int, kept bool) int {
	encoded := w.add(opJSON, "", 0, value)
	if box := w.out.Terms[value]; kept && box.Op == opBox && isOwnEnvelope(codefacts.Payload{Shapes: w.shapes, Shape: box.Index}) {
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

func (w *walker) decode(at *ast.CallExpr, data, target int, foreign bool) {
	s := w.site(at, data)
	s.Target, s.Foreign = target, foreign
	w.out.Decodes = append(w.out.Decodes, s)
	w.overwrite(at.Args[len(at.Args)-1], w.add(opDecoded, "", 0, data, target))
}
