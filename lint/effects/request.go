package effects

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file finds how a function uses an incoming HTTP request ([RequestUse]). The question behind it is who may read
// the header with the idempotency key. A request escapes if code that is not analysed may read its headers.

// A requestScanner finds the uses of an HTTP request in the body of one function.
type requestScanner struct {
	*source
	libs *libraries
	use  RequestUse
}

// requestUse returns the request uses of a walked function. Function literals with their
// own summaries are omitted.
func requestUse(s *summarizer, sig *types.Signature, body *ast.BlockStmt) RequestUse {
	r := requestScanner{source: s.source, libs: s.libs}
	r.use.Takes = takesRequest(sig)
	ast.Inspect(body, func(n ast.Node) bool {
		if lit, ok := n.(*ast.FuncLit); ok {
			hasOwnSummary := s.literals[lit] != ""
			return !hasOwnSummary
		}
		r.scan(n)
		return true
	})
	return r.use
}

func (r *requestScanner) scan(n ast.Node) {
	switch n := n.(type) {
	case *ast.IndexExpr:
		if r.isRequestHeader(n.X) {
			r.scanHeaderIndex(n.Index)
		}
	case *ast.RangeStmt:
		if r.isRequestHeader(n.X) {
			r.use.Escapes = true
		}
	case *ast.Ident:
		if f, ok := r.info().Uses[n].(*types.Func); ok && r.isInKeyLibrary(f) {
			r.use.KeyLibrary = true
		}
	case *ast.CallExpr:
		r.scanCall(n)
	}
}

// scanHeaderIndex handles r.Header[index]. An index that is no constant may name the idempotency key.
func (r *requestScanner) scanHeaderIndex(index ast.Expr) {
	r.use.Escapes = true
	if name := r.constantOf(index); name == nil || note.IsKeyHeader(constText(name)) {
		r.use.IndexesKey = true
	}
}

// isInKeyLibrary reports whether a function belongs to a third-party library that is named for idempotency keys.
func (r *requestScanner) isInKeyLibrary(f *types.Func) bool {
	return catalog.IsKeyName(pkgPath(f)) && !r.inRepository(f) && !isPaved(pkgPath(f))
}

// scanCall records whether a call passes the request to the next handler (Delegates), or lets code that
// is not analysed read the request's headers (Escapes).
func (r *requestScanner) scanCall(call *ast.CallExpr) {
	sig, ok := underlying(r.typeOf(call.Fun)).(*types.Signature)
	if !ok || r.isType(call.Fun) {
		return
	}
	f, isDeclared := r.callee(call).(*types.Func)
	if !isDeclared {
		r.scanHandlerCall(ast.Unparen(call.Fun), sig)
		return
	}
	recv := operandOf(call.Fun)
	isOnRequest := recv != nil && isRequest(r.typeOf(recv))
	if isOnRequest {
		r.scanContextValue(f.Name(), call.Args)
	}
	switch {
	case f.Name() == "ServeHTTP" && recv != nil:
		r.scanHandlerCall(recv, sig)
	case f.Name() == "Next" && isOnRequest: // c.Next() runs the router's next handler
		r.use.Delegates = true
	case r.inRepository(f):
		// A concrete callee has its own summary. The callee behind an interface is not known here.
		if takesRequest(sig) && isInterface(recvType(f.Signature())) {
			r.use.Escapes = true
		}
	case takesAllHeaders(f.Name()) || slices.ContainsFunc(call.Args, r.isHeaderBinding):
		// The call copies all headers, as c.ShouldBindHeader(&h) and c.ShouldBindWith(&h, binding.Header) do.
		r.use.Escapes = true
		if slices.ContainsFunc(call.Args, r.hasKeyHeader) {
			r.use.BindsKey = true
		}
	case r.mayReadHeaders(f, sig, call):
		r.use.Escapes = true
	}
}

// scanHandlerCall handles handler(w, r) and handler.ServeHTTP(w, r). A handler that is a parameter or the
// receiver is the next handler of a middleware. Any other handler counts as code that is not analysed.
func (r *requestScanner) scanHandlerCall(handler ast.Expr, sig *types.Signature) {
	if !takesRequest(sig) {
		return
	}
	if r.isParamOrReceiver(handler) {
		r.use.Delegates = true
	} else {
		r.use.Escapes = true
	}
}

func (r *requestScanner) isParamOrReceiver(e ast.Expr) bool {
	id, _ := e.(*ast.Ident) // a nil identifier has no object
	variable, ok := r.object(id).(*types.Var)
	return ok && (variable.Kind() == types.ParamVar || variable.Kind() == types.RecvVar)
}

// mayReadHeaders reports whether a call gives a library function access to the headers of a request.
// Passing the whole request counts only for an unknown library. The standard library and the catalogued
// modules are assumed to read the idempotency key only where the catalogue says so.
func (r *requestScanner) mayReadHeaders(f *types.Func, sig *types.Signature, call *ast.CallExpr) bool {
	recv := operandOf(call.Fun)
	clonesHeaders := f.Name() == "Clone" && recv != nil && r.isRequestHeader(recv)
	if clonesHeaders || slices.ContainsFunc(call.Args, r.isRequestHeader) {
		return true
	}
	if isStandard(pkgPath(f)) {
		return false
	}
	if slices.ContainsFunc(call.Args, r.hasKeyHeader) {
		return true
	}
	return takesRequest(sig) && !r.libs.isInCataloguedModule(f)
}

// scanContextValue handles c.Set("name", v) and c.Get("name") on the context of a router.
func (r *requestScanner) scanContextValue(method string, args []ast.Expr) {
	if len(args) == 0 {
		return
	}
	name := r.constantOf(args[0])
	if name == nil {
		return
	}
	isSetter := isOneOf(method, "Set", "Locals")
	isGetter := strings.HasPrefix(method, "Get") || isOneOf(method, "MustGet", "Locals")
	hasNameAndValue, hasOnlyName := len(args) == 2, len(args) == 1 // Locals sets or gets, by its arguments
	switch {
	case isSetter && hasNameAndValue:
		r.use.Sets = append(r.use.Sets, name.ExactString())
	case isGetter && hasOnlyName:
		r.use.Gets = append(r.use.Gets, name.ExactString())
	}
}

// isRequestHeader reports whether an expression may be the headers of a request.
// The headers of a response are the result of a call, w.Header().
func (r *requestScanner) isRequestHeader(e ast.Expr) bool {
	_, isCall := ast.Unparen(e).(*ast.CallExpr)
	return !isCall && isTypeNamed(r.typeOf(e), "net/http", "Header")
}
