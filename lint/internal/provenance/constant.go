package provenance

import (
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// Duration is the prefix of a constant that is a duration, or a distance from a time. The absolute
// number of nanoseconds follows: time.Second is "duration=1000000000".
const Duration = "duration="

// Constant returns the one constant that a value is for all callers, or "".
func (x *Index) Constant(r trace.Ref) string { return x.constant(r, 0) }

// maxTimeCalls bounds the calls of package time in a row.
const maxTimeCalls = 8

// now is the constant for a time such as time.Now(), to which no duration has been added: the prefix without a number.
// It differs from "", which means that a value is no constant.
const now = Duration

// constant returns the one constant that a value is, or "". The argument depth counts the calls of package time
// around the value. A bare time.Now() is a valid result only inside such a call, where a duration may be added.
func (x *Index) constant(r trace.Ref, depth int) (found string) {
	inTimeCall := depth > 0
	w := x.walk(trace.AllCallers)
	// A package variable is no constant, whatever its initial value: a flag may set it.
	w.Stop = func(v trace.Value) bool { return v.Def().Op == lineage.Global }
	for _, origin := range w.Origins(trace.Value{Ref: r}) {
		text := x.constantOf(origin, depth)
		differs := found != "" && text != found
		isBareTime := text == now && !inTimeCall
		if text == "" || differs || isBareTime {
			return ""
		}
		found = text
	}
	return found
}

// constantOf returns the constant that one origin is, or "".
func (x *Index) constantOf(origin trace.Value, depth int) string {
	switch n, call := origin.Def(), origin.Maker(); {
	case origin.Is(lineage.Const) && n.Key == lineage.Duration:
		return Duration + strings.TrimPrefix(n.Text, "-")
	case origin.Is(lineage.Const):
		return n.Text
	case origin.Is(lineage.Result) && strings.HasPrefix(call.Def().Key, "time.") && depth < maxTimeCalls:
		return x.shift(call, depth+1)
	}
	return ""
}

// shift returns the duration in a call of package time as a constant, or "".
// Both time.Now().Add(-d).UTC() and d.Seconds() give the duration d.
func (x *Index) shift(call trace.Ref, depth int) string {
	n := call.Def()
	if n.Name() == "Now" {
		return now
	}
	receiver := x.constant(call.In(receiverOperand), depth)
	hasNoArguments := len(n.In) == 1 // the only input is the receiver, as in t.UTC()
	keepsDuration := hasNoArguments || n.Name() == "Format" || n.Name() == "In"
	if keepsDuration {
		return receiver
	}
	// A time from a parameter or a clock counts as now, unless the declaration has shifted it.
	isUnshiftedTime := receiver == "" && !call.Frame.MadeOf(n.In[receiverOperand], shiftsTime)
	startsFromNow := receiver == now || isUnshiftedTime
	if !startsFromNow {
		return ""
	}
	switch n.Name() {
	case "Add":
		return x.constant(call.In(firstArgument), depth)
	case "AddDate":
		return x.dateShift(call, depth)
	}
	return ""
}

func shiftsTime(n *lineage.Node) bool {
	return n.Key == "time.Time.Add" || n.Key == "time.Time.AddDate" || n.Key == "time.Time.Truncate"
}

// dateShift returns the distance of AddDate(years, months, days) as a constant, or "".
func (x *Index) dateShift(call trace.Ref, depth int) string {
	const daysPerYear, daysPerMonth = 365, 30
	days := 0
	for i, length := range []int{daysPerYear, daysPerMonth, 1} {
		count, err := strconv.Atoi(x.constant(call.In(firstArgument+i), depth))
		if err != nil {
			return ""
		}
		days += count * length
	}
	distance := (time.Duration(days) * 24 * time.Hour).Abs()
	return Duration + strconv.FormatInt(int64(distance), 10)
}
