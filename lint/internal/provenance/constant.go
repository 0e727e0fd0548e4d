package provenance

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// Duration starts a constant that is a duration, or a distance from a time, in nanoseconds.
const Duration = "duration="

// Constant returns the one constant that a value is for all callers, or "".
func (x *Index) Constant(r trace.Ref) string { return x.constant(r, 0) }

// maxTimeCalls bounds the calls of package time in a row.
const maxTimeCalls = 8

// now stands for a time that no constant has shifted.
const now = Duration

func (x *Index) constant(r trace.Ref, depth int) (found string) {
	w := x.walk(trace.AllCallers)
	w.Stop = func(v trace.Value) bool { return v.Def().Op == lineage.Global } // a flag may set it
	for _, origin := range w.Origins(trace.Value{Ref: r}) {
		text := ""
		switch n, call := origin.Def(), origin.Maker(); {
		case origin.Is(lineage.Const) && n.Key == lineage.Duration:
			text = Duration + strings.TrimPrefix(n.Text, "-")
		case origin.Is(lineage.Const):
			text = n.Text
		case origin.Is(lineage.Result) && strings.HasPrefix(call.Def().Key, "time.") && depth < maxTimeCalls:
			text = x.shift(call, depth+1)
		}
		if text == "" || found != "" && text != found || text == now && depth == 0 {
			return ""
		}
		found = text
	}
	return found
}

// shift follows a duration through package time: time.Now().Add(-d).UTC() and d.Seconds() both stand for d.
func (x *Index) shift(call trace.Ref, depth int) string {
	n := call.Def()
	if n.Name() == "Now" {
		return now
	}
	receiver := x.constant(call.In(0), depth)
	// A time from a parameter or a clock counts as now, unless the declaration has shifted it.
	unshifted := receiver == now || receiver == "" && !call.Frame.MadeOf(n.In[0], func(n *lineage.Node) bool {
		return n.Key == "time.Time.Add" || n.Key == "time.Time.AddDate" || n.Key == "time.Time.Truncate"
	})
	switch {
	case len(n.In) == 1, n.Name() == "Format", n.Name() == "In":
		return receiver
	case n.Name() == "Add" && unshifted:
		return x.constant(call.In(1), depth)
	case n.Name() == "AddDate" && unshifted:
		days := 0
		for i, length := range []int{365, 30, 1} {
			count, err := strconv.Atoi(x.constant(call.In(i+1), depth))
			if err != nil {
				return ""
			}
			days += count * length
		}
		return Duration + strconv.FormatInt(int64((time.Duration(days)*24*time.Hour).Abs()), 10)
	}
	return ""
}

// Turns returns how often the loop at LINE:COLUMN of a frame runs at most, or 0.
func (x *Index) Turns(f *trace.Frame, place string) int {
	i := slices.IndexFunc(f.Graph, func(n lineage.Node) bool {
		return n.Op == lineage.Loop && fmt.Sprint(n.Start.Line, ":", n.Start.Column) == place
	})
	if i < 0 || len(f.Graph[i].With) == 0 {
		return 0
	}
	loop := &f.Graph[i]
	turns, err := strconv.Atoi(x.Constant(trace.Ref{Frame: f, Node: loop.With[0]}))
	if err != nil {
		return 0
	}
	if len(loop.With) > 1 && loop.With[1] != 0 {
		start, err := strconv.Atoi(x.Constant(trace.Ref{Frame: f, Node: loop.With[1]}))
		if err != nil {
			return 0
		}
		turns -= start
	}
	if loop.Text == "<=" {
		turns++
	}
	return max(turns, 0)
}

// Attempts returns the one limit in the options of a call of a retry library, or 0.
func (x *Index) Attempts(s *link.Site) int {
	call, ok := x.CallAt(s)
	if !ok {
		return 0
	}
	limits := map[int]bool{}
	note := func(v trace.Value) bool {
		option := v.Maker()
		first, isOption := map[string]int{"Attempts": 0, "WithMaxTries": 0, "WithMaxAttempts": 0, "WithMaxRetries": 1}[option.Def().Name()]
		if isOption && v.Is(lineage.Result) {
			limit := 0
			for i := range option.Def().In {
				if n, err := strconv.Atoi(x.Constant(option.In(i))); err == nil && n >= 0 {
					limit = n + first
				}
			}
			limits[limit] = true
		}
		return false
	}
	for i := range call.Def().In {
		madeOf(x.walk(trace.Bound), call.In(i), note)
	}
	if len(limits) != 1 {
		return 0
	}
	return slices.Collect(maps.Keys(limits))[0]
}
