package keys

import (
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
)

// after returns a part of a value that a call may have changed.
func (q *query) after(f *frame, n lineage.Node, path string) (out origins) {
	before, call := q.value(f, n.In[0], path), n.In[1]
	callees, s, name := q.callees(f, call), f.Sites[call], f.Graph[call].Text
	for _, callee := range callees {
		if exit := callee.Find(lineage.Exit, callee.Key, n.Index); exit > 0 {
			out = out.or(q.settle(callee, end, q.value(callee, exit, path)))
		} else {
			out = out.or(before)
		}
	}
	own := n.Index > 0 && !strings.Contains(name, ".")
	if path == anyKey && own { // an option that is applied to the value
		if option := q.value(f, f.Graph[call].In[0], path); s != nil && s.Called.Kind != "" && !option.below(Empty) {
			return option
		}
	}
	lost := own && s != nil && len(s.Targets)+len(s.Site.Effects) == 0
	switch {
	case len(callees) > 0:
		return out
	case searches(path) && (f.Graph[n.In[0]].Op == lineage.Zero || lost && n.Holds == lineage.Carrier && before.below(Empty)):
		return one(unseen, "")
	case searches(path):
		return before
	case f.Graph[call].Fills():
		return q.filled(f, n, before)
	case before.below(Empty):
		return q.result(f, call, 0, "")
	case lost && before.below(setting):
		return opaque(path, "what "+name+" does to its argument")
	case path == "ID"+separator && before.below(made) && q.inserts(f, call) && s.Roles[catalog.SQL].Kind == "": // an ORM sets the id of the new row
		return q.row(f, call, anyColumn)
	}
	return before
}

// filled returns what a call such as Scan or Decode leaves in an argument. The earlier
// value remains possible, because the input may lack a row or a field.
func (q *query) filled(f *frame, n lineage.Node, before origins) (out origins) {
	call := f.Graph[n.In[1]]
	class, s := lineage.Class(call.Index), f.Sites[n.In[1]]
	switch rows := f.Graph[call.In[0]]; {
	case strings.HasSuffix(call.Text, ".Scan") && rows.Op == lineage.Result && q.write(f, rows.In[0]) != nil:
		return q.row(f, rows.In[0], n.Index-1)
	case class != lineage.Pure && class != lineage.Computed || s != nil && len(s.Site.Effects) > 0:
		out = q.result(f, n.In[1], 0, "")
	default:
		for _, in := range call.In[:min(n.Index, len(call.In)-1)] {
			out = out.and(q.value(f, in, ""))
		}
		if out.below(setting) {
			out = one(Unknown, "the input of "+call.Text)
		}
	}
	return out.or(before.without(func(o Origin) bool { return o.Kind < Empty })).chosen()
}
