package effects

import (
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A shapeCache classifies the types of one package by their role in HTTP routing, which package
// wiring calls a shape: router, handler, middleware and so on.
type shapeCache struct {
	*source
	shapes  map[types.Type]wiring.Shape
	routing map[typeAtDepth]bool // the results of concernsRoutingWithin
}

type typeAtDepth struct {
	t     types.Type
	depth int
}

func newShapeCache(s *source) *shapeCache {
	return &shapeCache{source: s, shapes: map[types.Type]wiring.Shape{}, routing: map[typeAtDepth]bool{}}
}

// shape returns the role of a type.
func (c *shapeCache) shape(t types.Type) wiring.Shape {
	if _, basic := t.(*types.Basic); basic {
		return wiring.Other
	}
	shape, cached := c.shapes[t]
	if cached {
		return shape
	}
	if sig, isFunc := underlying(t).(*types.Signature); isFunc {
		shape = signatureShape(sig)
	} else if named(t) != nil {
		shape = c.namedShape(t)
	}
	c.shapes[t] = shape
	return shape
}

// signatureShape returns the role of a function type. A function that takes no request counts as a Wrapper
// if it has any result, because that result may be a handler, as with a middleware.
func signatureShape(sig *types.Signature) wiring.Shape {
	for param := range sig.Params().Variables() {
		if !isRequest(param.Type()) {
			continue
		}
		if isHandlerSignature(sig) {
			return wiring.Handler
		}
		return wiring.Reader
	}
	if sig.Results().Len() > 0 {
		return wiring.Wrapper
	}
	return wiring.Callback
}

// isHandlerSignature reports whether a function that takes a request also answers the request:
//
//	func(w http.ResponseWriter, r *http.Request)
//	func(c echo.Context) error
func isHandlerSignature(sig *types.Signature) bool {
	params, results := sig.Params(), sig.Results()
	returnsOnlyError := results.Len() == 1 && isError(results.At(0).Type())
	if results.Len() > 0 && !returnsOnlyError {
		return false
	}
	last := params.At(params.Len() - 1).Type() // a request is among the parameters, so there is one
	if isError(last) {                         // func(w, r, err) handles an error, and is no handler of a route
		return false
	}
	switch typeText(params.At(0).Type()) {
	case "net/http.ResponseWriter":
		return true
	case "*net/http.Request": // the function has no writer for an answer
		return false
	}
	return isRequest(last) // the context of a router, which can also write the answer
}

// namedShape returns the role of a named type, or of a pointer to a named type.
func (c *shapeCache) namedShape(t types.Type) wiring.Shape {
	n := named(t)
	name, pkg := n.Obj().Name(), pkgPath(n.Obj())
	isGinGroup := name == "RouterGroup" || name == "IRouter" || name == "IRoutes"
	isEchoGroup := name == "Group" && strings.Contains(pkg, "/echo")
	isLibraryRouter := !c.inRepository(n.Obj()) && (isRouter(t) || isGinGroup)
	if isLibraryRouter || isEchoGroup {
		return wiring.Router
	}
	if pkg == "net/http" && name == "Handler" {
		return wiring.Handler
	}
	for method := range n.Methods() {
		if method.Name() == "ServeHTTP" {
			return wiring.Handler
		}
	}
	return wiring.Other
}

// concernsRouting reports whether a type is, takes, returns or holds a request, a handler or a router.
func (c *shapeCache) concernsRouting(t types.Type) bool {
	const maxNesting = 2
	return c.concernsRoutingWithin(t, maxNesting)
}

// concernsRoutingWithin is concernsRouting for a given depth of fields, parameters and results.
func (c *shapeCache) concernsRoutingWithin(t types.Type, depth int) bool {
	if _, basic := t.(*types.Basic); basic || t == nil || depth < 0 {
		return false
	}
	key := typeAtDepth{t, depth}
	result, cached := c.routing[key]
	if !cached {
		result = c.isRoutingType(t) || c.hasRoutingPart(t, depth)
		c.routing[key] = result
	}
	return result
}

func (c *shapeCache) isRoutingType(t types.Type) bool {
	switch c.shape(t) {
	case wiring.Router, wiring.Handler, wiring.Reader:
		return true
	}
	return isRequest(t)
}

// hasRoutingPart reports whether a parameter or a result of a function type concerns routing, or a field
// of a struct that a summarized package declares.
func (c *shapeCache) hasRoutingPart(t types.Type, depth int) bool {
	var parts []*types.Var
	switch u := t.Underlying().(type) {
	case *types.Signature:
		parts = slices.Collect(u.Params().Variables())
		parts = slices.AppendSeq(parts, u.Results().Variables())
	case *types.Struct:
		if c.ownType(t) != "" {
			parts = slices.Collect(u.Fields())
		}
	case *types.Pointer: // a pointer stands for its struct, so it uses up no depth
		return isStruct(u.Elem()) && c.concernsRoutingWithin(u.Elem(), depth)
	}
	return slices.ContainsFunc(parts, func(part *types.Var) bool { return c.concernsRoutingWithin(part.Type(), depth-1) })
}
