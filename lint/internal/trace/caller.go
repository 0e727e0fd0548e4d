package trace

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/link"
)

// This file finds the calls of a function in two ways. Linked calls come from the call graph of package link.
// Traced calls are found by following the function as a value, as in f := charge; f().

// Callers returns a context for each call of a function of a frame, also through a function value.
// A function that is never called, or whose value is lost, gets a context without a call.
// The result is empty only in a recursion, if the walk's context has chosen each call already.
func (w Walk) Callers(f *Frame, key string) []*Context {
	query := cacheKey{Ref: Ref{Frame: f.base()}, function: key, context: w.Context}
	if callers, ok := w.callers[query]; ok {
		return callers
	}
	w.beginQuery()
	defer w.endQuery()
	unknown := &Context{Key: key, base: f.base(), parent: w.Context}
	w.callers[query] = []*Context{unknown} // ends recursion
	callers := w.findCallers(f, unknown)
	w.callers[query] = callers
	if w.exhausted() { // a limit has cut the search short, and a later query may find more
		delete(w.callers, query)
	}
	return callers
}

// findCallers returns a context for each call of a function. The argument unknown is a context for that function
// without a call, and each result is a copy of it with the call filled in. The results include unknown itself
// if the function is never called, or if a call may have been missed.
func (w Walk) findCallers(f *Frame, unknown *Context) []*Context {
	traced, escapes := w.valueCallers(unknown)
	linked, skipped := w.linkedCallers(f, unknown, traced)
	// Link finds the calls of a function that has escaped into a field or a table. If link has found
	// a call through a value, the escape is assumed to hide no further call.
	linkFollowsValue := slices.ContainsFunc(linked, func(c *Context) bool { return callsValue(c.Call.Def()) })
	escapesUnseen := escapes && !linkFollowsValue
	unknown.Lost = skipped || escapesUnseen

	callers := slices.Concat(traced, linked)
	isRecursive := slices.ContainsFunc(w.Context.Chain(), func(c *Context) bool { return c.Key == unknown.Key })
	neverCalled := len(callers) == 0 && !isRecursive
	if unknown.Lost || neverCalled {
		callers = append(callers, unknown)
	}
	return callers
}

// linkedCallers returns a copy of the template for each call in the call graph of package link. It leaves out the
// calls in traced and in the walk's context. The result skipped is true if a caller's body is not known.
func (w Walk) linkedCallers(f *Frame, template *Context, traced []*Context) (linked []*Context, skipped bool) {
	known := slices.Concat(traced, w.Context.Chain())
	for _, s := range callSites(f.Funcs, template.Key) {
		d := w.Declaration(s.In.Key)
		node, ok := d.Calls[s]
		if !ok {
			// A graph leaves out some calls, such as those in unreachable code. Only a missing graph counts as a skip.
			skipped = skipped || !d.HasBody()
			continue
		}
		isSameCall := func(c *Context) bool {
			return c.Call.Frame != nil && c.Call.Frame.Declaration == d && c.Call.Node == node
		}
		if slices.ContainsFunc(known, isSameCall) {
			continue
		}
		c := *template
		c.Call = Ref{w.Frame(Frame{Declaration: d, Above: f.Above + 1}), node}
		linked = append(linked, &c)
		known = append(known, &c)
	}
	return linked, skipped
}

// callSites returns the sites that call the function with a key, and do not merely pass it as a callback.
func callSites(funcs []*link.Func, key string) (out []*link.Site) {
	for _, f := range funcs {
		if f.Key != key {
			continue
		}
		callsDirectly := func(t link.Target) bool { return t.Func == f && !isCallback(t) }
		for _, s := range f.Callers {
			if slices.ContainsFunc(s.Targets, callsDirectly) {
				out = append(out, s)
			}
		}
	}
	return out
}

// valueCallers returns a copy of a context for each call that the function reaches as a value.
// Escapes reports whether the value also goes to a place that is not followed.
func (w Walk) valueCallers(template *Context) (out []*Context, escapes bool) {
	w.Reach = Bound
	w.Stop = func(v Value) bool { return v.Def().Op == lineage.Part } // a function that is put into a field or a map escapes
	for _, funcValue := range w.funcValues(template.base, template.Key) {
		for _, use := range w.Uses(Value{Ref: funcValue}) {
			c := *template
			c.funcValue = funcValue
			c.parent = use.Context // keeps the callers that the value was returned to
			switch n := use.Def(); {
			case use.callsTracedValue(): // f()
				c.Call = use.Ref
			case n.Op == lineage.Call: // lib.Run(f)
				c.Taker = use.Ref
			case n.Op == lineage.Return && !use.Lost: // return f, to code outside the program
				c.Call = Ref{} // that code makes the call, so the call is not known
			case n.Is(lineage.Blend) && !use.Lost: // a computation such as f != nil, which does not call f
				continue
			default:
				escapes = true
				continue
			}
			out = append(out, &c)
		}
	}
	return out, escapes
}

// funcValues returns the places where a function of a frame is made a value.
func (w Walk) funcValues(f *Frame, key string) []Ref {
	if naming.IsLiteral(key) {
		return []Ref{{f, f.findLiteral(key)}}
	}
	stepsUpToCallers := f.Above + 1 // the code that takes the value counts as a caller
	values := w.Labelled(key, stepsUpToCallers)
	// A method also becomes a value through an interface, as in f := bus.Publish. That node has only a name and a signature.
	if _, method, isMethod := strings.Cut(f.Func.Name, "."); isMethod {
		var params []string
		for _, p := range f.Func.Params {
			params = append(params, p.Type)
		}
		values = append(values, w.Labelled(lineage.MethodLabel(method, params), stepsUpToCallers)...)
	}
	return values
}
