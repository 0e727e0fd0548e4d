package trace

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
)

// A Context is a calling context: it chooses one caller for each of some functions.
// It is a linked list, whose first entry is the latest choice.
type Context struct {
	Key   string // of the called function
	Call  Ref    // the call of the function; zero if it is not known
	Taker Ref    // instead of Call: a call that is not followed and gets the function as an argument
	Lost  bool   // instead of Call: the function is called from code that the trace does not reach

	funcValue Ref    // the function value that is called, if it is known
	base      *Frame // in which the function's parameters were open
	parent    *Context
}

// Operand returns the argument that the call passes for a Param or a TypeParam, or the zero Ref.
func (c *Context) Operand(param *lineage.Node) Ref {
	from := c.Call
	boundByValue := param.Op == lineage.TypeParam || param.Index == 0 // as in f := recv.Method, or f := Generic[T]
	if boundByValue && c.funcValue.Frame != nil {
		from = c.funcValue
	}
	if param.Op == lineage.Param {
		return from.In(param.Index)
	}
	if typeArguments := from.Def().With; param.Index < len(typeArguments) {
		return from.To(typeArguments[param.Index])
	}
	return Ref{from.Frame, 0} // no type argument is recorded; node 0 is a Zero
}

// Caller returns the call of the function with a key that a frame or the walk's context has chosen, or nil.
func (w Walk) Caller(f *Frame, key string) *Context {
	for g := f; g != nil; g = g.outer {
		if g.Key == key && g.Caller != nil {
			return &Context{Call: Ref{g.Caller, g.Call}, Key: key, funcValue: g.funcValue}
		}
	}
	base := f.base()
	for c := w.Context; c != nil; c = c.parent {
		if c.base == base && c.Key == key {
			return c
		}
	}
	return nil
}

// Limits of one search.
const (
	maxChain     = 24
	maxContexts  = 5_000
	maxOpenSteps = 50_000 // steps of the queries that ended at an open parameter
)

// Search runs a query. If the query returns an open parameter, Search runs it again for each caller of
// that parameter's function. Beyond the limits the callers are unknown.
func (w Walk) Search(query func(Walk) (open Value)) {
	contexts := []*Context{w.Context}
	openSteps := 0
	for i := 0; i < len(contexts); i++ {
		w.Context = contexts[i]
		before := w.steps
		param := query(w)
		if !param.Open {
			continue
		}
		openSteps += w.steps - before
		key := param.Def().Text
		beyondLimit := len(w.Context.Chain()) > maxChain || len(contexts) > maxContexts || openSteps > maxOpenSteps
		if beyondLimit {
			contexts = append(contexts, &Context{Key: key, base: param.Frame.base(), parent: w.Context})
		} else {
			contexts = append(contexts, w.Callers(param.Frame, key)...)
		}
	}
}

// Chain returns the choices of a context, the earliest first.
func (c *Context) Chain() (out []*Context) {
	for ; c != nil; c = c.parent {
		out = append(out, c)
	}
	slices.Reverse(out)
	return out
}
