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
	isCountingLoop := i >= 0 && len(f.Graph[i].With) > 0
	if !isCountingLoop {
		return 0
	}
	// In for i := start; i < limit; i++, With holds the nodes of limit and start, and Text is the comparison.
	loop := &f.Graph[i]
	limitNode, startNode := loop.With[0], 0 // node 0 is a Zero: the counter starts at 0
	if len(loop.With) > 1 {
		startNode = loop.With[1]
	}
	turns, ok := x.integer(trace.Ref{Frame: f, Node: limitNode})
	if !ok {
		return 0
	}
	if startNode != 0 {
		start, ok := x.integer(trace.Ref{Frame: f, Node: startNode})
		if !ok {
			return 0
		}
		turns -= start
	}
	if loop.Text == "<=" {
		turns++
	}
	return max(turns, 0)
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
		madeOf(x.walk(trace.Bound), call.In(i), collect)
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
	uncounted := 0 // the attempts that the option's argument leaves out
	switch option.Def().Name() {
	case "Attempts", "WithMaxTries", "WithMaxAttempts":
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
