package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

type frame = trace.Frame

// param follows a parameter to the call that the frame stands for, or to all calls.
func (q *query) param(f *frame, n lineage.Node, path string) (out origins) {
	if c := q.Caller(f, n.Text); c != nil {
		return q.operand(c, n, path)
	}
	name, own, handles := "the receiver", "", false
	if i := slices.IndexFunc(f.Funcs, func(callee *link.Func) bool { return callee.Key == n.Text }); i >= 0 {
		callee := f.Funcs[i]
		if 0 < n.Index && n.Index <= len(callee.Params) {
			own = callee.Params[n.Index-1].Name
			name = "parameter " + own
		}
		name, handles = name+" of "+callee.Name, callee.Request.Takes || callee.Consumer
	}
	for _, c := range q.Callers(f, n.Text) {
		switch {
		case c.Call.Frame == nil:
			if !searches(path) && n.Index > 0 && !handles && (c.Lost || q.passesFresh(c.Taker)) {
				out = out.or(one(Unknown, name+", which is called through a function value"))
			}
			continue
		case f.Above >= trace.MaxCalls || searches(path) && f.Above >= maxSearch:
			return opaque(path, "a long chain of callers")
		case !searches(path):
			q.route = append(q.route, c.Call)
		}
		passed := q.settle(c.Call.Frame, c.Call.Node, q.operand(c, n, path))
		out = out.or(passed.each(func(o *Origin) { o.Passed = true }))
	}
	switch {
	case len(out) > 0:
		return out
	case searches(path):
	case n.Index == 0 && path != "": // a field of a service, as likely as one of an order
		return one(setting, "a field of "+name)
	case ofAttempt(own) != nil:
		return ofAttempt(own)
	case path == "" && changing(own) != nil:
		return changing(own)
	}
	return external(path, name)
}

// passesFresh reports whether a library is given a random value beside a function, which it may call with that value.
func (q *query) passesFresh(taker source) bool {
	return taker.Frame != nil && slices.ContainsFunc(taker.Def().In[1:], func(in int) bool {
		n := taker.To(in).Def()
		return n.Op != lineage.Func && n.Holds != lineage.Context && !q.aside().value(taker.Frame, in, "").below(Fresh)
	})
}

func (q *query) operand(c *trace.Context, param lineage.Node, path string) origins {
	if passed := c.Operand(&param); passed.Frame != nil {
		return q.value(passed.Frame, passed.Node, path)
	}
	return opaque(path, "an argument of "+c.Call.Def().Text)
}

func (q *query) callees(f *frame, call int) []*frame { return q.Callees(source{Frame: f, Node: call}) }
