package effects

import (
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A shapeCache classifies the types of one package.
type shapeCache struct {
	*source
	shapes map[types.Type]wiring.Shape
	wired  map[nested]bool
}

func newShapeCache(s *source) *shapeCache {
	return &shapeCache{source: s, shapes: map[types.Type]wiring.Shape{}, wired: map[nested]bool{}}
}

// nested is a type with the depth to which its parts count.
type nested struct {
	types.Type
	depth int
}

// isWired reports whether a type is, takes, returns or holds a request, a handler or a router.
func (w *shapeCache) isWired(t types.Type, depth int) bool {
	if _, basic := t.(*types.Basic); basic || t == nil || depth < 0 {
		return false
	}
	wired, ok := w.wired[nested{t, depth}]
	if !ok {
		wired = w.findWired(t, depth)
		w.wired[nested{t, depth}] = wired
	}
	return wired
}

func (w *shapeCache) findWired(t types.Type, depth int) bool {
	if s := w.shape(t); isRequest(t) || s == wiring.Router || s == wiring.Handler || s == wiring.Reader {
		return true
	}
	var parts []*types.Var
	if sig, ok := t.Underlying().(*types.Signature); ok {
		parts = slices.AppendSeq(slices.Collect(sig.Params().Variables()), sig.Results().Variables())
	} else if s, ok := underlying(t).(*types.Struct); ok && w.ownType(t) != "" {
		parts = slices.Collect(s.Fields())
	} else if p, ok := t.Underlying().(*types.Pointer); ok && isStruct(p.Elem()) {
		return w.isWired(p.Elem(), depth)
	}
	return slices.ContainsFunc(parts, func(v *types.Var) bool { return w.isWired(v.Type(), depth-1) })
}

func (w *shapeCache) shape(t types.Type) wiring.Shape {
	if _, basic := t.(*types.Basic); basic {
		return wiring.Other
	}
	shape, ok := w.shapes[t]
	if !ok {
		shape = w.findShape(t)
		w.shapes[t] = shape
	}
	return shape
}

func (w *shapeCache) findShape(t types.Type) wiring.Shape {
	sig, isFunc := underlying(t).(*types.Signature)
	switch n := named(t); {
	case isFunc && slices.ContainsFunc(slices.Collect(sig.Params().Variables()), func(p *types.Var) bool { return isRequest(p.Type()) }):
		answers := sig.Results().Len() == 0 || sig.Results().Len() == 1 && isError(sig.Results().At(0).Type())
		first, last := text(sig.Params().At(0).Type()), sig.Params().At(sig.Params().Len()-1).Type()
		if answers && !isError(last) && (first == "net/http.ResponseWriter" || first != "*net/http.Request" && isRequest(last)) {
			return wiring.Handler
		}
		return wiring.Reader
	case isFunc && sig.Results().Len() > 0:
		return wiring.Wrapper
	case isFunc:
		return wiring.Callback
	case n == nil:
	case !w.inRepository(n.Obj()) && (isRouter(t) || slices.Contains([]string{"RouterGroup", "IRouter", "IRoutes"}, n.Obj().Name())):
		return wiring.Router
	case n.Obj().Name() == "Handler" && pkgPath(n.Obj()) == "net/http":
		return wiring.Handler
	case n.Obj().Name() == "Group" && strings.Contains(pkgPath(n.Obj()), "/echo"):
		return wiring.Router
	default:
		for m := range n.Methods() {
			if m.Name() == "ServeHTTP" {
				return wiring.Handler
			}
		}
	}
	return wiring.Other
}
