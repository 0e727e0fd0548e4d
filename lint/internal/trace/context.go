package trace

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
)

// This file chooses callers. The value of a parameter depends on the caller, so a trace that reaches a parameter
// without a chosen caller stops there: the parameter is open. [Walk.Search] then repeats the query for each caller.

// A Context is a calling context: it chooses one caller for each of some functions.
// It is a linked list, whose first entry is the latest choice.
type Context struct {
	Key   string // the key of the called function
	Call  Ref    // the call of the function; zero if it is not known
	Taker Ref    // if Call is zero: the call, such as lib.Run(f), that hands the function to unknown code
	Lost  bool   // Call is zero because the function is called from code that the trace does not reach

	funcValue Ref      // the function value that is called, if it is known
	base      *Frame   // the frame for which this caller is chosen
	parent    *Context // the previous choice, or nil
}

// Operand returns the argument that the call passes for a Param or a TypeParam, or the zero Ref.
func (c *Context) Operand(param *lineage.Node) Ref {
	from := c.Call
	// A function value brings its own receiver and type arguments, as in f := recv.Method, or f := Generic[T].
	isReceiver := param.Index == 0
	boundByValue := param.Op == lineage.TypeParam || isReceiver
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
	// The trace may have entered the function from a call. Within a literal, the function may be an enclosing one.
	for g := f; g != nil; g = g.outer {
		if g.Key == key && g.Caller != nil {
			return &Context{Call: Ref{g.Caller, g.Call}, Key: key, funcValue: g.funcValue}
		}
	}
	// Otherwise the trace has started within the function, and may have chosen a caller since.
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
	maxChain     = 24 // choices in one context
	maxContexts  = 5_000
	maxOpenSteps = 50_000 // steps of the queries that ended at an open parameter
)

// Search runs a query. A query that needs the argument for a parameter returns that parameter, with Open set.
// Search then runs the query again for each caller of the parameter's function. Once a limit is passed,
// Search runs the query with one unknown caller instead.
func (w Walk) Search(query func(Walk) (open Value)) {
	contexts := []*Context{w.Context}
	openSteps := 0
	for i := 0; i < len(contexts); i++ { // the list grows during the loop
		w.Context = contexts[i]
		before := w.Tracer.steps // the query's copy of w counts on the same Tracer
		param := query(w)
		if !param.Open {
			continue
		}
		openSteps += w.Tracer.steps - before
		funcKey := param.Def().Text
		beyondLimit := len(w.Context.Chain()) > maxChain || len(contexts) > maxContexts || openSteps > maxOpenSteps
		if beyondLimit {
			contexts = append(contexts, &Context{Key: funcKey, base: param.Frame.base(), parent: w.Context})
		} else {
			contexts = append(contexts, w.Callers(param.Frame, funcKey)...)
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
