package effects

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file recognizes the types and calls of net/http and of routers, mostly by their names.

// isRequest reports whether a type is the request of net/http or the context of a router.
func isRequest(t types.Type) bool {
	if isTypeNamed(t, "net/http", "Request") {
		return true
	}
	if !isNamedOneOf(t, "Context", "Ctx", "RequestContext") {
		return false
	}
	return !isStandard(pkgPath(named(t).Obj())) // gin.Context is a request, but context.Context is not
}

// takesRequest reports whether a function has a parameter that is a request.
func takesRequest(sig *types.Signature) bool {
	for p := range sig.Params().Variables() {
		if isRequest(p.Type()) {
			return true
		}
	}
	return false
}

// isRouter reports whether a type is named like a router.
func isRouter(t types.Type) bool {
	return isNamedOneOf(t, "ServeMux", "Mux", "Router", "Engine", "Echo", "App", "Hertz")
}

// chainControl returns the note for a method that runs or skips the later handlers of a
// request, like c.Next() and c.Abort(). For any other function, it returns "".
func chainControl(f *types.Func) string {
	switch {
	case !isRequest(recvType(f.Signature())):
		return ""
	case strings.HasPrefix(f.Name(), "Next"):
		return note.Next
	case strings.HasPrefix(f.Name(), "Abort"):
		return note.Abort
	}
	return ""
}

// takesAllHeaders reports whether a router's method reads all headers of a request at once.
func takesAllHeaders(method string) bool {
	return containsAny(method, "BindHeader", "ReqHeader")
}

// isHeaderBinding reports whether an expression is a library's decoder of headers, like binding.Header.
func (s *source) isHeaderBinding(e ast.Expr) bool {
	selector, ok := ast.Unparen(e).(*ast.SelectorExpr)
	if !ok || selector.Sel.Name != "Header" {
		return false
	}
	isPackageMember := s.info().Selections[selector] == nil // unlike the field r.Header
	return isPackageMember
}

// hasKeyHeader reports whether an expression points to a struct with a field tagged `header:"Idempotency-Key"`.
func (s *source) hasKeyHeader(e ast.Expr) bool {
	field, _ := s.keyHeader(e)
	return field != ""
}

// keyHeader returns the name and the lower-case tag of the field that hasKeyHeader looks for.
// Both are empty if there is no such field.
func (s *source) keyHeader(e ast.Expr) (field, tag string) {
	pointer, ok := underlying(s.typeOf(e)).(*types.Pointer)
	if !ok {
		return "", ""
	}
	fields, ok := pointer.Elem().Underlying().(*types.Struct)
	if !ok {
		return "", ""
	}
	for i := range fields.NumFields() {
		tag = strings.ToLower(fields.Tag(i))
		if strings.Contains(tag, `header:"idempotency-key`) {
			return fields.Field(i).Name(), tag
		}
	}
	return "", ""
}

// noteRouteMethods notes the HTTP methods of a call that adds a route, if all are constants.
func noteRouteMethods(src *source, site *Site, call *ast.CallExpr) {
	_, hasMethod := site.Roles[catalog.Method]
	addsRoute := site.Has(catalog.Route) || site.Has(catalog.Group)
	if !addsRoute || !hasMethod {
		return
	}
	var methods []string
	for _, v := range methodArguments(src, site, call) {
		if !v.isExactConstant() {
			return
		}
		methods = append(methods, v.Text)
	}
	site.setDefaultNote(note.Methods, strings.Join(methods, " "))
}

// methodArguments returns the values that name the HTTP methods of a route.
func methodArguments(src *source, site *Site, call *ast.CallExpr) []Value {
	if list, ok := ast.Unparen(call.Args[0]).(*ast.CompositeLit); ok { // Match([]string{"PUT", "POST"}, path, h)
		var values []Value
		for _, element := range list.Elts {
			values = append(values, constValue(src.constantOf(element)))
		}
		return values
	}
	if _, hasPath := site.Roles[catalog.Path]; hasPath { // Handle("PUT", path, h)
		return []Value{site.Roles[catalog.Method]}
	}
	return site.Args // Methods("PUT", "POST")
}
