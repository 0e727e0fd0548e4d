package trace

import (
	"iter"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// An Operand is a value as a function's summary records it: the receiver or an argument of a site, or a result.
// Summaries are coarser than the graphs of package lineage, but they have the catalogue's roles.
type Operand struct {
	effects.Value
	In *link.Func // the function in which the value is used
}

// Operands returns the operands for values of one function.
func Operands(in *link.Func, values ...effects.Value) []Operand {
	operands := make([]Operand, len(values))
	for i, v := range values {
		operands[i] = Operand{v, in}
	}
	return operands
}

// Expand yields an operand and, depth first, the operands that it comes from, each with its distance from the start.
// The function sources takes one step back. No operand is further away than maxDepth, which also ends cycles.
func Expand(start Operand, maxDepth int, sources func(Operand) []Operand) iter.Seq2[Operand, int] {
	return func(yield func(Operand, int) bool) {
		var visit func(o Operand, depth int) (goOn bool)
		visit = func(o Operand, depth int) bool {
			if !yield(o, depth) {
				return false
			}
			if depth == maxDepth {
				return true
			}
			for _, source := range sources(o) {
				if !visit(source, depth+1) {
					return false
				}
			}
			return true
		}
		if maxDepth >= 0 {
			visit(start, 0)
		}
	}
}

// Funcs holds functions by their keys.
type Funcs map[string]*link.Func

// Owner returns the function whose parameter or site an operand is, or nil.
// For a variable that a literal captures, this is an enclosing function.
func (funcs Funcs) Owner(o Operand) *link.Func {
	if isCaptured := o.Of != ""; isCaptured {
		return funcs[o.Of]
	}
	return o.In
}

// Producer returns the call site whose result an operand is, or nil.
func (funcs Funcs) Producer(o Operand) *link.Site {
	owner := funcs.Owner(o)
	if o.Kind != effects.Result || owner == nil || o.Index >= len(owner.Sites) {
		return nil
	}
	return owner.Sites[o.Index]
}

// Functions returns the functions that linking has found for an operand.
func (o Operand) Functions(p *link.Program) []*link.Func {
	registration := &effects.Site{Roles: map[catalog.Role]effects.Value{catalog.Func: o.Value}}
	return p.Registered(&link.Site{Site: registration, In: o.In})
}

// LocalProducer is like [Funcs.Producer], but returns nil for a result that a literal captures from an enclosing function.
func (o Operand) LocalProducer() *link.Site { return Funcs(nil).Producer(o) }
