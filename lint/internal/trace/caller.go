package trace

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/link"
)

// A Context says which caller is meant for some functions. It is a list, whose first entry is the latest choice.
type Context struct {
	Call  Ref  // the call of the function; zero if it is not known
	Taker Ref  // instead of Call: a call that is not followed and is given the function
	Lost  bool // instead of Call: the function is called from where the trace does not reach
	Key   string

	fun    Ref    // the function value that is called, if it is known
	base   *Frame // in which the function's parameters were open
	parent *Context
}

// Chain returns the choices of a context, the earliest first.
func (c *Context) Chain() (out []*Context) {
	for ; c != nil; c = c.parent {
		out = append(out, c)
	}
	slices.Reverse(out)
	return out
}

// Operand returns what a call passes for a Param or a TypeParam, or the zero Ref.
func (c *Context) Operand(param *lineage.Node) Ref {
	from := c.Call
	if c.fun.Frame != nil && (param.Op == lineage.TypeParam || param.Index == 0) {
		from = c.fun
	}
	if param.Op == lineage.Param {
		return from.In(param.Index)
	}
	if with := from.Def().With; param.Index < len(with) {
		return from.To(with[param.Index])
	}
	return Ref{from.Frame, 0} // the value may show its type
}

// Caller returns the call of the function with a key that a frame or the context stands for, or nil.
func (w Walk) Caller(f *Frame, key string) *Context {
	for g := f; g != nil; g = g.outer {
		if g.Key == key && g.Caller != nil {
			return &Context{Call: Ref{g.Caller, g.Call}, Key: key, fun: g.fun}
		}
	}
	for c, base := w.Context, f.base(); c != nil; c = c.parent {
		if c.base == base && c.Key == key {
			return c
		}
	}
	return nil
}

func (f *Frame) base() *Frame {
	for f.outer != nil {
		f = f.outer
	}
	return f
}

// Callers returns a context for each call of a function of a frame, also through a function value.
// A function that is never called, or whose value is lost, gets one without a call.
func (w Walk) Callers(f *Frame, key string) []*Context {
	q := question{Ref: Ref{Frame: f.base()}, key: key, context: w.Context}
	out, ok := w.callers[q]
	if ok {
		return out
	}
	defer w.begin()()
	unknown := &Context{Key: key, base: q.Frame, parent: w.Context}
	w.callers[q] = []*Context{unknown} // ends recursion
	out, lost := w.valueCallers(unknown)
	direct, skipped := len(out), false
	for _, s := range sitesOf(f.Funcs, key) {
		d := w.Declaration(s.In.Key)
		node, ok := d.Calls[s]
		isCall := func(c *Context) bool {
			return c.Call.Frame != nil && c.Call.Frame.Declaration == d && c.Call.Node == node
		}
		switch {
		case !ok:
			skipped = skipped || len(d.Graph) == 0
		case !slices.ContainsFunc(out, isCall) && !slices.ContainsFunc(w.Context.Chain(), isCall):
			c := *unknown
			c.Call = Ref{w.Frame(Frame{Declaration: d, Above: f.Above + 1}), node}
			out = append(out, &c)
		}
	}
	// Link finds the calls of a function that is kept in a field or a table.
	found := slices.ContainsFunc(out[direct:], func(c *Context) bool { return c.Call.Def().Op == lineage.Call && c.Call.Def().Key == "" })
	unknown.Lost = skipped || lost && !found
	if unknown.Lost || len(out) == 0 && !slices.ContainsFunc(w.Context.Chain(), func(c *Context) bool { return c.Key == key }) {
		out = append(out, unknown)
	}
	if w.callers[q] = out; w.exhausted() {
		delete(w.callers, q)
	}
	return out
}

// sitesOf returns the sites that call the function with a key with their own arguments.
func sitesOf(funcs []*link.Func, key string) (out []*link.Site) {
	for _, f := range funcs {
		if f.Key != key {
			continue
		}
		for _, s := range f.Callers {
			if slices.ContainsFunc(s.Targets, func(t link.Target) bool { return t.Func == f && t.Arg < 0 }) {
				out = append(out, s)
			}
		}
	}
	return out
}

// valueCallers completes a context for each call that the function reaches as a value, and
// reports whether a value goes elsewhere.
func (w Walk) valueCallers(choice *Context) (out []*Context, lost bool) {
	w.Reach = Bound
	w.Stop = func(v Value) bool { return v.Def().Op == lineage.Part }
	for _, fun := range w.funcValues(choice.base, choice.Key) {
		for _, use := range w.Uses(Value{Ref: fun}) {
			c := *choice
			c.fun, c.parent = fun, use.Context
			switch n := use.Def(); {
			case use.calls():
				c.Call = use.Ref
			case n.Op == lineage.Call:
				c.Taker = use.Ref
			case n.Op == lineage.Return && !use.Lost: // to code outside the program
			default:
				lost = lost || use.Lost || !n.Is(lineage.Blend) // a comparison with nil
				continue
			}
			out = append(out, &c)
		}
	}
	return out, lost
}

// funcValues returns the places where a function of a frame is made a value.
func (w Walk) funcValues(f *Frame, key string) []Ref {
	if isLiteral(key) {
		return []Ref{{f, f.Find(lineage.Func, key, 0)}}
	}
	values := w.Labelled(key, f.Above+1)
	if _, method, ok := strings.Cut(f.Func.Name, "."); ok {
		var params []string
		for _, p := range f.Func.Params {
			params = append(params, p.Type)
		}
		values = append(values, w.Labelled(lineage.MethodLabel(method, params), f.Above+1)...)
	}
	return values
}

// Limits of the search among the callers of one place.
const (
	maxChain    = 24
	maxContexts = 5_000
	maxWaiting  = 50_000 // steps of the questions whose answers wait for a further caller
)

// Search asks a question, and again for each caller of the function whose parameter the answer
// waits for. Beyond the limits the callers are unknown.
func (w Walk) Search(ask func(Walk) (waits Value)) {
	waiting := 0
	for work, n := []*Context{w.Context}, 0; len(work) > 0; work, n = work[1:], n+1 {
		w.Context = work[0]
		before := w.steps
		waits := ask(w)
		if !waits.Open {
			continue
		}
		waiting += w.steps - before
		key := waits.Def().Text
		if len(w.Context.Chain()) > maxChain || n+len(work) > maxContexts || waiting > maxWaiting {
			work = append(work, &Context{Key: key, base: waits.Frame.base(), parent: w.Context})
		} else {
			work = append(work, w.Callers(waits.Frame, key)...)
		}
	}
}
