package trace

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/link"
)

// MaxCalls bounds the callers, and the callees, in a row.
const MaxCalls = 10

// A Frame is a declaration during one call. Without a caller, it stands for all calls.
type Frame struct {
	*Declaration
	Key    string // of the called function
	Caller *Frame
	Call   int // the node in the caller
	Above  int // the number of callers that were followed to get here

	below int    // the number of frames above
	fun   Ref    // the function value that is called, if it is known
	outer *Frame // of a literal: the frame that made it
}

// Frame returns the one pointer for a frame, so that frames can be compared.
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

func (t *Tracer) enter(call Ref, key string, fun Ref) *Frame {
	caller := call.Frame
	f := Frame{Declaration: t.Declaration(key), Key: key, Caller: caller, Call: call.Node, Above: caller.Above, below: caller.below + 1, fun: fun}
	if isLiteral(key) {
		if f.outer = fun.Frame; f.outer == nil && caller.Declaration == f.Declaration {
			f.outer = caller
		}
	}
	return t.Frame(f)
}

func isLiteral(key string) bool { return strings.Contains(key, "$") }

// A Ref is a node in a frame.
type Ref struct {
	Frame *Frame
	Node  int
}

// CallAt returns the call of a site, if the graph has it.
func (t *Tracer) CallAt(s *link.Site) (Ref, bool) {
	f := t.Root(s.In)
	call, ok := f.Calls[s]
	return Ref{f, call}, ok
}

// CallsOf returns the calls of a frame's function with a key in source order, without those of its literals.
func (f *Frame) CallsOf(key string) (calls []Ref) {
	first, end := 0, len(f.Graph)
	if literal := f.Find(lineage.Func, key, 0); literal > 0 && isLiteral(key) {
		first, end = f.Graph[literal].With[0], literal
	}
	for i := end - 1; i >= first; i-- {
		switch n := &f.Graph[i]; {
		case n.Op == lineage.Call:
			calls = append(calls, Ref{f, i})
		case n.Op == lineage.Func && isLiteral(n.Text):
			i = n.With[0]
		}
	}
	slices.Reverse(calls)
	return calls
}

// Entry returns the call that has entered the declaration of a frame, or the zero Ref.
func (f *Frame) Entry() Ref { return Ref{f.base().Caller, f.base().Call} }

// Def returns the node. The zero Ref is an Unknown.
func (r Ref) Def() *lineage.Node {
	if r.Frame == nil {
		return &lineage.Node{Op: lineage.Unknown}
	}
	return &r.Frame.Graph[r.Node]
}

// SameNode reports whether two Refs are one node, in whichever frames.
func (r Ref) SameNode(other Ref) bool {
	return r.Frame != nil && other.Frame != nil && r.Def() == other.Def()
}

// To returns another node of the frame.
func (r Ref) To(node int) Ref { return Ref{r.Frame, node} }

// In returns an input of the node, or the zero Ref.
func (r Ref) In(i int) Ref {
	if in := r.Def().In; 0 <= i && i < len(in) {
		return r.To(in[i])
	}
	return Ref{}
}

// Maker returns the call that has returned or changed a value, or the zero Ref.
func (r Ref) Maker() Ref {
	switch n := r.Def(); {
	case n.Op == lineage.Result, n.Op == lineage.After:
		return r.In(len(n.In) - 1)
	case n.Is(lineage.Written):
		return r.To(n.With[0])
	}
	return Ref{}
}

// Argument returns an argument of a call as the code counts them. The variadic ones are one input.
func (r Ref) Argument(i int) Ref {
	last := len(r.Def().In) - 1
	if rest := r.In(last); last > 0 && i+1 >= last && rest.Def().Is(lineage.List) && rest.Def().Start.Line == 0 {
		return rest.In(i + 1 - last)
	}
	return r.In(i + 1)
}

// A question is what an answer about a call or a function depends on.
type question struct {
	Ref
	key     string
	context *Context
	reach   Reach
	only    Ref
}

type callees struct {
	frames  []*Frame
	waits   Value // open, if a caller would tell more
	whole   bool  // the call runs nothing else
	foreign bool  // the call may run a function that a library has returned, which link does not know
}

// Callees returns a frame for each function with a body that a call may run.
func (w Walk) Callees(call Ref) []*Frame { return w.resolve(call).frames }

func (w Walk) resolve(call Ref) (found callees) {
	q := question{Ref: call, context: w.Context, reach: w.Reach, only: w.Only}
	found, ok := w.callees[q]
	if ok || call.Frame.below >= MaxCalls {
		return found
	}
	defer w.begin()()
	w.callees[q] = found // ends recursion
	targets := call.Frame.targets[call.Node]
	if call.Def().Key == "" {
		found = w.called(call, 0)
	} else if found.whole = true; len(targets) > 1 && (w.Reach == Bound || w.Only.Frame != nil) {
		targets, found.waits = w.dispatch(call, targets)
	}
	if call.Def().Key != "" || !found.whole {
		for _, f := range targets {
			known := slices.ContainsFunc(found.frames, func(g *Frame) bool { return g.Key == f.Key })
			if !known && len(w.Declaration(f.Key).Graph) > 0 {
				found.frames = append(found.frames, w.Enter(call, f.Key))
			}
		}
		found.whole = found.whole || len(targets) > 0 && !found.foreign
	}
	if w.callees[q] = found; w.exhausted() {
		delete(w.callees, q)
	}
	return found
}

// Callbacks returns a frame for each function with a body that a call is given as an operand.
func (w Walk) Callbacks(call Ref, operand int) []*Frame {
	if call.Frame.below >= MaxCalls {
		return nil
	}
	return w.called(call, operand).frames
}

// called returns the functions that an operand of a call comes from. Operand 0 is the called value.
func (w Walk) called(call Ref, operand int) callees {
	w.Stop, w.Unbox = nil, true
	found := callees{whole: true}
	for _, v := range w.Origins(Value{Ref: call.In(operand)}) {
		switch n := v.Def(); {
		case v.Is(lineage.Func) && len(w.Declaration(n.Text).Graph) > 0:
			found.frames = append(found.frames, w.enter(call, n.Text, v.Ref))
		case v.Open && len(v.Path) < 2 && !v.InField(): // link knows the functions of a field
			found.waits, found.whole = v, false
		case n.Op != lineage.Zero && n.Op != lineage.After:
			found.whole = false
			found.foreign = found.foreign || v.Is(lineage.Result)
		}
	}
	found.whole = found.whole && len(found.frames) > 0
	return found
}

// dispatch returns the targets of an interface's method that fit the types in the receiver.
func (w Walk) dispatch(call Ref, targets []*link.Func) (fitting []*link.Func, waits Value) {
	w.Stop, w.Unbox = nil, false
	for _, v := range w.Origins(Value{Ref: call.In(0)}) {
		i := slices.IndexFunc(targets, func(f *link.Func) bool { return f.Recv == v.Type.Def().Key })
		switch {
		case v.Open:
			return targets, v
		case v.Is(lineage.Box) && i >= 0:
			fitting = append(fitting, targets[i])
		case v.Def().Op != lineage.After && v.Def().Op != lineage.Zero:
			return targets, Value{}
		}
	}
	if fitting == nil {
		return targets, Value{}
	}
	return fitting, Value{}
}

// yields returns the values that an iterator passes for an Element of a range loop. It returns
// none unless all are known.
func (w Walk) yields(element Ref) (out []Ref) {
	w.Stop, w.Unbox = nil, true
	operand := 1 + element.Def().Index - int(lineage.Yielded)
	for _, v := range w.Origins(Value{Ref: element.In(0)}) {
		key := v.Def().Text
		if !v.Is(lineage.Func) || !isLiteral(key) {
			return nil
		}
		for _, use := range w.Uses(Value{Ref: v.To(v.Frame.Find(lineage.Param, key, 1))}) {
			if !use.calls() {
				return nil
			}
			out = append(out, use.In(operand))
		}
	}
	return out
}
