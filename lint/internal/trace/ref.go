package trace

import (
	"iter"
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/link"
)

// A Ref identifies a node of a function's def-use graph during one call. The zero Ref stands for an unknown value.
type Ref struct {
	Frame *Frame
	Node  int
}

// Site returns the site of a call, or nil.
func (r Ref) Site() *link.Site {
	if r.Frame == nil {
		return nil
	}
	return r.Frame.Sites[r.Node]
}

// Stack yields a node and then the calls that have entered its frame, the innermost first.
func (r Ref) Stack() iter.Seq[Ref] {
	return func(yield func(Ref) bool) {
		for at := r; at.Frame != nil; at = (Ref{at.Frame.Caller, at.Frame.Call}) {
			if !yield(at) {
				return
			}
		}
	}
}

// Within returns the node of a frame that is r, or is the call that leads to r. It returns 0 if r lies outside.
func (r Ref) Within(f *Frame) int {
	for at := range r.Stack() {
		if at.Frame == f {
			return at.Node
		}
	}
	return 0
}

// DependsOn reports whether a node, or one of its direct or indirect inputs within the frame, passes a test.
func (r Ref) DependsOn(test func(Ref) bool) bool {
	seen := map[int]bool{}
	var visit func(node int) bool
	visit = func(node int) bool {
		if seen[node] {
			return false
		}
		seen[node] = true
		at := r.To(node)
		return test(at) || slices.ContainsFunc(at.Def().In, visit)
	}
	return visit(r.Node)
}

// ChainArguments returns the arguments of a call and of the calls that it is chained to, without contexts.
// For db.WithContext(ctx).Where(a, b).First(c), they are c, a and b.
func (r Ref) ChainArguments() []Ref {
	var arguments []Ref
	call := r
	for {
		arguments = append(arguments, call.flatArguments()...)
		receiver := call.In(0)
		if isChained := receiver.Def().Op == lineage.Result; !isChained {
			break
		}
		call = receiver.Maker()
	}
	return slices.DeleteFunc(arguments, func(a Ref) bool { return a.Def().Holds == lineage.Context })
}

// flatArguments returns the arguments of one call. If the last argument is a Mix, such as the list of variadic
// arguments, its inputs replace it. A sum such as n + 1 stays one argument.
func (r Ref) flatArguments() (arguments []Ref) {
	last := len(r.Def().In) - 1
	for i := 1; i <= last; i++ { // input 0 is the receiver
		argument := r.In(i)
		n := argument.Def()
		isSplit := i == last && n.Op == lineage.Mix && !n.Is(lineage.Sum)
		if !isSplit {
			arguments = append(arguments, argument)
			continue
		}
		for _, element := range n.In {
			arguments = append(arguments, r.To(element))
		}
	}
	return arguments
}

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
	case n.Op == lineage.Result: // x in x := f()
		return r.In(0)
	case n.Op == lineage.After: // x after f(&x)
		return r.In(1)
	case n.Is(lineage.Written): // w after w.Write(data)
		return r.To(n.With[0])
	}
	return Ref{}
}

// Argument returns an argument of a call as the code counts them. In the graph, the variadic arguments are one List.
func (r Ref) Argument(i int) Ref {
	last := len(r.Def().In) - 1
	rest := r.In(last)
	hasPosition := rest.Def().Start.Line != 0 // a slice literal in the code has one
	isImplicitList := rest.Def().Is(lineage.List) && !hasPosition
	operand := i + 1 // operand 0 is the receiver
	isVariadic := last > 0 && operand >= last && isImplicitList
	if isVariadic {
		return rest.In(operand - last)
	}
	return r.In(operand)
}
