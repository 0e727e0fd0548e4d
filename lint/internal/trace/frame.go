package trace

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/link"
)

// MaxCalls bounds the length of a chain of callers, and of a chain of callees.
const MaxCalls = 10

// A Frame is a declaration during one call. Without a caller, it stands for all calls.
type Frame struct {
	*Declaration
	Key    string // the key of the called function, which may be a literal in the declaration
	Caller *Frame // the frame that makes the call, or nil
	Call   int    // the node of that call in Caller
	Above  int    // how often the trace has gone up from a function to a caller to get here

	depth     int    // the length of the chain of Callers
	funcValue Ref    // the function value that is called, if it is known
	outer     *Frame // the frame that created the closure, if the function is a literal
}

// Frame returns the canonical pointer for a frame, so that frames can be compared.
func (t *Tracer) Frame(f Frame) *Frame {
	if t.frames[f] == nil {
		t.frames[f] = &f
	}
	return t.frames[f]
}

// Root returns the frame for all calls of the declaration around a function.
func (t *Tracer) Root(f *link.Func) *Frame {
	return t.Frame(Frame{Declaration: t.Declaration(f.Key)})
}

// Enter returns the frame of the function with a key during a call.
func (t *Tracer) Enter(call Ref, key string) *Frame { return t.enter(call, key, Ref{}) }

func (t *Tracer) enter(call Ref, key string, funcValue Ref) *Frame {
	caller := call.Frame
	f := Frame{
		Declaration: t.Declaration(key), Key: key, Caller: caller, Call: call.Node,
		Above: caller.Above, depth: caller.depth + 1, funcValue: funcValue,
	}
	if naming.IsLiteral(key) {
		f.outer = funcValue.Frame
		// If the creator of the closure is not known, a caller within the same declaration stands for it.
		if f.outer == nil && caller.Declaration == f.Declaration {
			f.outer = caller
		}
	}
	return t.Frame(f)
}

// base returns the frame of the declared function around the frame of a literal. Any other frame is its own base.
func (f *Frame) base() *Frame {
	for f.outer != nil {
		f = f.outer
	}
	return f
}

// CallAt returns the call of a site, if the graph has it.
func (t *Tracer) CallAt(s *link.Site) (Ref, bool) {
	f := t.Root(s.In)
	call, ok := f.Calls[s]
	return Ref{f, call}, ok
}

// CallsOf returns the calls of a frame's function with a key in source order, without the calls in its literals.
func (f *Frame) CallsOf(key string) (calls []Ref) {
	first, end := 0, len(f.Graph)
	if literal, ok := f.lookup(lineage.Func, key, 0); ok && naming.IsLiteral(key) {
		first, end = bodyStart(&f.Graph[literal]), literal
	}
	// The Func node of a literal follows the literal's body, so a backward loop can skip that body.
	for i := end - 1; i >= first; i-- {
		switch n := &f.Graph[i]; {
		case n.Op == lineage.Call:
			calls = append(calls, Ref{f, i})
		case n.Op == lineage.Func && naming.IsLiteral(n.Text):
			i = bodyStart(n)
		}
	}
	slices.Reverse(calls)
	return calls
}

// bodyStart returns the first node of the body, for the Func node of a literal.
func bodyStart(literal *lineage.Node) int { return literal.With[0] }

// Entry returns the call that has entered the declaration of a frame, or the zero Ref.
func (f *Frame) Entry() Ref { return Ref{f.base().Caller, f.base().Call} }
