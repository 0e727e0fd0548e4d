package payload

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

func whole(r trace.Ref) trace.Value { return trace.Value{Ref: r} }

func roleOf(v trace.Value, role string) trace.Value { return v.Select(trace.Step{Role: role}) }

func kindOf(call trace.Ref) string { return gotype.CallOf(call.Def()).Kind }

// data returns the main operand of a call with a role.
func data(call trace.Ref) trace.Value { return whole(call.In(gotype.CallOf(call.Def()).Data)) }

// other returns the second operand of a call with a role.
func other(call trace.Ref) trace.Value { return whole(call.In(gotype.CallOf(call.Def()).Other)) }

// origins returns what a value may be. A call that is not followed changes it only if the call is named for
// that, or if nothing else gives it a value. Zero values accompany errors, and count only alone.
func origins(w trace.Walk, v trace.Value) []trace.Value {
	all := w.Origins(v)
	rank := func(v trace.Value) int {
		switch call := v.Maker(); {
		case v.Def().Op == lineage.Zero:
			return 1
		case v.Def().Op != lineage.After:
			return 3
		case isDecoder(call) && v.Def().Index == gotype.CallOf(call.Def()).Other:
			return 4
		case kindOf(call) != "" && kindOf(call) != gotype.EncodesOther:
			return 0
		case call.Def().Fills():
			return 4
		}
		return 2
	}
	best := rank(slices.MaxFunc(all, func(a, b trace.Value) int { return rank(a) - rank(b) }))
	all = slices.DeleteFunc(all, func(v trace.Value) bool { return rank(v) < best })
	for i, v := range all {
		if waits := w.Waits(v); waits.Open {
			all[i] = waits
		}
	}
	return all
}

// only returns the first of some values that is open, or else the one value that they are, or the zero Value.
func only(all []trace.Value) trace.Value {
	if waits := firstOpen(all...); waits.Open {
		return waits
	}
	differs := func(v trace.Value) bool {
		sameText := v.Is(lineage.Const) && all[0].Is(lineage.Const) && v.Def().Text == all[0].Def().Text
		return !sameText && !v.Same(all[0])
	}
	if len(all) == 0 || slices.ContainsFunc(all, differs) {
		return trace.Value{}
	}
	return all[0]
}

// firstOpen returns the first value that a further caller would tell, or the zero Value.
func firstOpen(values ...trace.Value) trace.Value {
	if i := slices.IndexFunc(values, func(v trace.Value) bool { return v.Open }); i >= 0 {
		return values[i]
	}
	return trace.Value{}
}

// maxCopies bounds the calls that copy or wrap bytes, and the parts of a text, in a row.
const maxCopies = 12

// contents returns the origins of bytes or of a text, through interfaces and the calls that keep their content.
func contents(w trace.Walk, v trace.Value) (out []trace.Value) {
	w.Unbox = true
	var visit func(v trace.Value, depth int)
	visit = func(v trace.Value, depth int) {
		for _, origin := range origins(w, v) {
			call := origin.Maker()
			copies := kindOf(call) == gotype.Keeps && len(origin.Path) == 0
			wraps := kindOf(call) == gotype.Wraps && len(origin.Path) == 1 && origin.Last().Role == gotype.Body
			if (copies || wraps) && depth < maxCopies && len(out) < maxCopies {
				visit(data(call), depth+1)
			} else {
				out = append(out, origin)
			}
		}
	}
	visit(v, 0)
	return out
}

func (q query) content(v trace.Value) trace.Value { return only(contents(q.walk, v)) }

// encoded returns the value whose JSON an origin is.
func encoded(origin trace.Value) (value trace.Value, ok bool) {
	call := origin.Maker()
	return data(call), kindOf(call) == gotype.Encodes && len(origin.Path) == 0
}

// text returns the one constant that a value is, or "". The environment may override that constant.
func text(w trace.Walk, v trace.Value, depth int) (constant string, waits trace.Value) {
	all := slices.DeleteFunc(contents(w, v), func(v trace.Value) bool {
		key := v.Maker().Def().Key
		return key == "os.Getenv" || key == "os.LookupEnv"
	})
	switch origin := only(all); {
	case origin.Open:
		return "", origin
	case origin.Is(lineage.Const):
		return origin.Def().Text, waits
	case origin.Is(lineage.Mix) && origin.Def().Is(lineage.Concat) && depth < maxCopies:
		for i := range origin.Def().In {
			part, waits := text(w, whole(origin.In(i)), depth+1)
			if part == "" {
				return "", waits
			}
			constant += part
		}
	}
	return constant, waits
}

// constant returns the one constant that a value is for the callers, or that the program stores in its field.
func (q query) constant(v trace.Value) (constant string, waits trace.Value) {
	if constant, waits = text(q.walk, v, 0); constant == "" && !waits.Open {
		constant = q.stored(v)
	}
	return constant, waits
}

// stored returns the one constant that a value is for all callers and all stores of its field, or "".
func (q query) stored(v trace.Value) string {
	constant, _ := text(q.everywhere(), v, 0)
	return constant
}

// everywhere returns the walk that goes on in all callers that the query has not chosen, and in all stores of a field.
func (q query) everywhere() trace.Walk {
	q.walk.Reach = trace.AllStores
	return q.walk
}

// topic is like constant, but asks the callers about a field only if the program stores several constants in it.
func (q query) topic(v trace.Value) (constant string, waits trace.Value) {
	if constant, waits = text(q.walk, v, 0); constant != "" || waits.Open && len(waits.Path) == 0 {
		return constant, waits
	}
	if constant = q.stored(v); constant != "" {
		return constant, trace.Value{}
	}
	if !slices.ContainsFunc(contents(q.everywhere(), v), func(v trace.Value) bool { return v.Is(lineage.Const) }) {
		return "", trace.Value{}
	}
	return "", waits
}

// settings returns what a value that is no constant is called where it is read: the key that a library is
// asked for, or the last fields of a configuration. It returns nil unless the value has one origin.
func (q query) settings(v trace.Value) []string {
	origin := only(contents(q.everywhere(), v))
	if key := origin.Maker().In(1).Def(); origin.Is(lineage.Result) && key.Op == lineage.Const {
		return []string{key.Text[strings.LastIndexByte(key.Text, '.')+1:], key.Text}
	}
	var names []string
	for _, step := range origin.Path[max(0, len(origin.Path)-2):] {
		if step.At.Frame != nil {
			names = append(names, step.Name)
		}
	}
	return names
}
