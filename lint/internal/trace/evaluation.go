package trace

import (
	"iter"
	"maps"
)

// An Analysis gives each value an abstract value of type T, such as the kinds of key that the value may be.
// The analysis holds only the rules for one step. An [Evaluation] follows the values and applies the rules.
type Analysis[T any] interface {
	// Direct returns the abstract value of a value whose sources do not matter, and whether the value is of that kind.
	Direct(v Value) (result T, ok bool)
	// Transfer returns the contribution of one source to a value.
	Transfer(v Value, from Source) T
	// Join combines the contributions of two sources to a value.
	Join(v Value, a, b T) T
	// AtOrigin returns the abstract value at the end of a trace, given the join of the known sources.
	AtOrigin(origin Value, sources T) T
	// Refine returns the final abstract value.
	Refine(v Value, result T) T
}

// An Evaluation applies an analysis backward from values to their sources, once for each value.
type Evaluation[T any] struct {
	walk     Walk
	analysis Analysis[T]
	results  map[Key]T
}

// Evaluate returns an evaluation that has visited no value yet.
func Evaluate[T any](w Walk, analysis Analysis[T]) *Evaluation[T] {
	return &Evaluation[T]{w, analysis, map[Key]T{}}
}

// Of returns the abstract value of a value. A value that depends on itself contributes the zero T to itself.
func (e *Evaluation[T]) Of(v Value) T {
	key := v.Key()
	if result, ok := e.results[key]; ok {
		return result
	}
	if result, ok := e.analysis.Direct(v); ok {
		return result
	}
	var result T
	e.results[key] = result // ends recursion
	origin, ends := e.walk.Sources(v, func(from Source) {
		result = e.analysis.Join(v, result, e.analysis.Transfer(v, from))
	})
	if ends {
		result = e.analysis.AtOrigin(origin, result)
	}
	result = e.analysis.Refine(v, result)
	e.results[key] = result
	return result
}

// Visited returns the values whose sources have been followed, with their abstract values, in no order.
func (e *Evaluation[T]) Visited() iter.Seq2[Key, T] { return maps.All(e.results) }

// Len returns the number of visited values.
func (e *Evaluation[T]) Len() int { return len(e.results) }
