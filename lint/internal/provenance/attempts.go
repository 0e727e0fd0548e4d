package provenance

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file finds how often a loop or a retry library repeats a call.

// Turns returns the greatest number of iterations of a counting loop, or 0 if that is not known.
// Place is the LINE:COLUMN of the loop in the frame.
func (x *Index) Turns(f *trace.Frame, place string) int {
	i := slices.IndexFunc(f.Graph, func(n lineage.Node) bool {
		return n.Op == lineage.Loop && fmt.Sprint(n.Start.Line, ":", n.Start.Column) == place
	})
	if i < 0 {
		return 0
	}
	loop := &f.Graph[i]
	start, limit, ok := x.bounds(f, loop)
	if !ok {
		return 0
	}
	turns := limit - start
	if comparison := loop.Text; comparison == "<=" {
		turns++
	}
	return max(turns, 0)
}

// bounds returns the constants in for i := start; i < limit; i++.
// The result ok is false if the loop does not count, or if a bound is no constant.
func (x *Index) bounds(f *trace.Frame, loop *lineage.Node) (start, limit int, ok bool) {
	nodes := loop.With // of a counting loop: the limit and then, if there is one, the start
	if len(nodes) == 0 {
		return 0, 0, false
	}
	limit, ok = x.integer(trace.Ref{Frame: f, Node: nodes[0]})
	if !ok {
		return 0, 0, false
	}
	startsAtZero := len(nodes) == 1 || nodes[1] == 0 // node 0 is the zero value
	if startsAtZero {
		return 0, limit, true
	}
	start, ok = x.integer(trace.Ref{Frame: f, Node: nodes[1]})
	return start, limit, ok
}

// Attempts returns the limit in a call such as retry.Do(f, retry.Attempts(3)), or 0 unless there is exactly one.
func (x *Index) Attempts(s *link.Site) int {
	call, ok := x.CallAt(s)
	if !ok {
		return 0
	}
	limits := map[int]bool{}
	collect := func(v trace.Value) bool {
		if limit, ok := x.limitOf(v); ok {
			limits[limit] = true
		}
		return false // so that madeOf visits all options
	}
	for i := range call.Def().In {
		madeOf(x.walk(trace.Bound), call.In(i), collect) // only the visits matter, and not the results
	}
	if len(limits) != 1 {
		return 0
	}
	return slices.Collect(maps.Keys(limits))[0]
}

// limitOf reports whether a value is an option such as retry.Attempts(3). It also returns the number of attempts
// that the option allows, which is 0 if the option's argument is no constant.
func (x *Index) limitOf(v trace.Value) (attempts int, isOption bool) {
	if !v.Is(lineage.Result) {
		return 0, false
	}
	option := v.Maker()
	var uncounted int // the attempts that the option's argument leaves out
	switch option.Def().Name() {
	case "Attempts", "WithMaxTries", "WithMaxAttempts":
		uncounted = 0
	case "WithMaxRetries":
		uncounted = 1 // the first attempt is no retry
	default:
		return 0, false
	}
	for i := range option.Def().In {
		if n, ok := x.integer(option.In(i)); ok && n >= 0 {
			attempts = n + uncounted
		}
	}
	return attempts, true
}

func (x *Index) integer(r trace.Ref) (int, bool) {
	n, err := strconv.Atoi(x.Constant(r))
	return n, err == nil
}
