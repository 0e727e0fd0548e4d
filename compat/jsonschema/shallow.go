package jsonschema

import (
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/compat/jsonschema/search"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

// shallow is how far below its reason a witness may reach and is taken as it is found.
const shallow = 6

// flatten returns a shallowest answer to the query, by iterative deepening, if
// the reason's witness is deep: a search goes depth first, and where definitions
// refer to each other it may come by all of them.
func (q *question) flatten(r reasons.Reason, query []logic.Lit) *value.Value {
	deepest, within := depthOf(r.Witness), logic.False
	if deepest <= len(r.Path)+shallow {
		return r.Witness
	}
	for range deepest {
		within = q.table.And(q.table.Every(q.table.Everything(), within), compile.Step{Items: true, To: logic.Endless}.Wrap(q.table, within))
		if a := q.search.Find(append(query, within)...); a.Status == search.Found {
			return a.Value
		}
	}
	return r.Witness
}

// depthOf is the length of the longest path into a value.
func depthOf(v *value.Value) (depth int) {
	for _, item := range v.Items {
		depth = max(depth, 1+depthOf(item))
	}
	for _, m := range v.Members {
		depth = max(depth, 1+depthOf(m.Value))
	}
	return depth
}
