package effects

import (
	"go/ast"
	"go/constant"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// noteRequestUse fills the function's Request. Literals that are functions of their own do not count.
func (w *walker) noteRequestUse(body *ast.BlockStmt) {
	use := &w.fn.Request
	use.Takes = slices.ContainsFunc(slices.Collect(w.sig.Params().Variables()), func(p *types.Var) bool { return isRequest(p.Type()) })
	ast.Inspect(body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return w.summarizer.literals[n] == ""
		case *ast.IndexExpr:
			if name := w.info().Types[n.Index].Value; w.isRequestHeader(n.X) {
				use.Escapes, use.IndexesKey = true, use.IndexesKey || name == nil || note.IsKeyHeader(constText(name))
			}
		case *ast.RangeStmt:
			use.Escapes = use.Escapes || w.isRequestHeader(n.X)
		case *ast.Ident:
			if f, ok := w.info().Uses[n].(*types.Func); ok && catalog.IsKeyName(pkgPath(f)) {
				use.KeyLibrary = use.KeyLibrary || !w.inRepository(f) && !strings.HasPrefix(pkgPath(f), note.LibraryPackage)
			}
		case *ast.CallExpr:
			w.noteRequestCall(n)
		}
		return true
	})
}

func (w *walker) noteRequestCall(call *ast.CallExpr) {
	use := &w.fn.Request
	sig, ok := underlying(w.info().TypeOf(call.Fun)).(*types.Signature)
	if !ok || w.info().Types[call.Fun].IsType() {
		return
	}
	takes := slices.ContainsFunc(slices.Collect(sig.Params().Variables()), func(p *types.Var) bool { return isRequest(p.Type()) })
	called := ast.Unparen(call.Fun)
	f, _ := w.callee(call).(*types.Func)
	selector, _ := called.(*ast.SelectorExpr)
	if f != nil && selector != nil && len(call.Args) > 0 && isRequest(w.info().TypeOf(selector.X)) {
		use.noteValue(f.Name(), w.info().Types[call.Args[0]].Value, len(call.Args))
	}
	if f != nil && selector != nil && f.Name() == "ServeHTTP" {
		f, called = nil, selector.X
	}
	switch id, _ := called.(*ast.Ident); {
	case f == nil:
		v, _ := w.object(id).(*types.Var)
		delegates := v != nil && (v.Kind() == types.ParamVar || v.Kind() == types.RecvVar)
		use.Delegates, use.Escapes = use.Delegates || takes && delegates, use.Escapes || takes && !delegates
	case f.Name() == "Next" && selector != nil && isRequest(w.info().TypeOf(selector.X)):
		use.Delegates = true
	case w.inRepository(f):
		use.Escapes = use.Escapes || takes && f.Signature().Recv() != nil && isInterface(f.Signature().Recv().Type())
	case takesAllHeaders(f.Name()), slices.ContainsFunc(call.Args, w.src.isHeaderBinding):
		use.Escapes, use.BindsKey = true, use.BindsKey || slices.ContainsFunc(call.Args, w.src.hasKeyHeader)
	case slices.ContainsFunc(call.Args, w.isRequestHeader), !isStandard(pkgPath(f)) && slices.ContainsFunc(call.Args, w.src.hasKeyHeader),
		f.Name() == "Clone" && selector != nil && w.isRequestHeader(selector.X):
		use.Escapes = true
	case takes && !isStandard(pkgPath(f)):
		_, catalogued := w.Catalog.Module(pkgPath(f))
		use.Escapes = use.Escapes || !catalogued
	}
}

// noteChain notes a call that runs or skips the later handlers of a request.
func (w *walker) noteChain(f *types.Func, call *ast.CallExpr) {
	if recv := f.Signature().Recv(); recv == nil || !isRequest(recv.Type()) {
		return
	}
	for prefix, name := range map[string]string{"Next": note.Next, "Abort": note.Abort} {
		if strings.HasPrefix(f.Name(), prefix) {
			w.site(Site{Pos: w.position(call.Pos()), Notes: map[string]string{name: "true"}})
		}
	}
}

// noteValue notes a call of a router's context that reads or sets a value by a constant name.
func (use *RequestUse) noteValue(method string, name constant.Value, args int) {
	switch {
	case name == nil:
	case args == 2 && (method == "Set" || method == "Locals"):
		use.Sets = append(use.Sets, name.ExactString())
	case args == 1 && (strings.HasPrefix(method, "Get") || method == "MustGet" || method == "Locals"):
		use.Gets = append(use.Gets, name.ExactString())
	}
}

// takesAllHeaders reports whether a router's method hands out the headers of a request at once.
func takesAllHeaders(method string) bool {
	return strings.Contains(method, "BindHeader") || strings.Contains(method, "ReqHeader")
}

// isHeaderBinding reports whether an expression is a library's decoder of headers: binding.Header.
func (w *source) isHeaderBinding(e ast.Expr) bool {
	selector, ok := ast.Unparen(e).(*ast.SelectorExpr)
	return ok && selector.Sel.Name == "Header" && w.info().Selections[selector] == nil
}

// hasKeyHeader reports whether an expression points to a struct with a field tagged `header:"Idempotency-Key"`.
func (w *source) hasKeyHeader(e ast.Expr) bool {
	field, _ := w.keyHeader(e)
	return field != ""
}

// keyHeader returns the name and the tag of that field.
func (w *source) keyHeader(e ast.Expr) (field, tag string) {
	pointer, ok := underlying(w.info().TypeOf(e)).(*types.Pointer)
	if !ok {
		return "", ""
	}
	fields, ok := pointer.Elem().Underlying().(*types.Struct)
	for i := 0; ok && i < fields.NumFields(); i++ {
		if tag := strings.ToLower(fields.Tag(i)); strings.Contains(tag, `header:"idempotency-key`) {
			return fields.Field(i).Name(), tag
		}
	}
	return "", ""
}

// isRequestHeader reports whether an expression may be the headers of a request. Those of
// a response are the result of a call.
func (w *walker) isRequestHeader(e ast.Expr) bool {
	_, isCall := ast.Unparen(e).(*ast.CallExpr)
	n := named(w.info().TypeOf(e))
	return !isCall && n != nil && qualified(n.Obj()) == "net/http.Header"
}

// isRequest reports whether a type is the request of net/http or the context of a router.
func isRequest(t types.Type) bool {
	n := named(t)
	if n == nil {
		return false
	}
	return n.Obj().Name() == "Request" && pkgPath(n.Obj()) == "net/http" ||
		!isStandard(pkgPath(n.Obj())) && slices.Contains([]string{"Context", "Ctx", "RequestContext"}, n.Obj().Name())
}

// isRouter reports whether a library's type is named like a router.
func isRouter(t types.Type) bool {
	n := named(t)
	return n != nil && slices.Contains([]string{"ServeMux", "Mux", "Router", "Engine", "Echo", "App", "Hertz"}, n.Obj().Name())
}

// noteMethods notes the methods that the arguments of a route name, if all are constants.
func (w *walker) noteMethods(site *Site, call *ast.CallExpr) {
	if _, ok := site.Roles[catalog.Method]; !ok || !site.Has(catalog.Route) && !site.Has(catalog.Group) {
		return
	}
	values := site.Args // Methods("PUT", "POST")
	if _, ok := site.Roles[catalog.Path]; ok {
		values = []Value{site.Roles[catalog.Method]}
	}
	if list, ok := ast.Unparen(call.Args[0]).(*ast.CompositeLit); ok { // Match([]string{"PUT", "POST"}, …)
		values = make([]Value, len(list.Elts))
		for i, element := range list.Elts {
			if constant := w.info().Types[element].Value; constant != nil {
				values[i] = Value{Kind: Const, Text: constText(constant)}
			}
		}
	}
	var methods []string
	for _, v := range values {
		if v.Kind != Const || len(v.Parts) > 0 {
			return
		}
		methods = append(methods, v.Text)
	}
	notes := map[string]string{note.Methods: strings.Join(methods, " ")}
	maps.Copy(notes, site.Notes) // the catalogue's are shared
	site.Notes = notes
}
