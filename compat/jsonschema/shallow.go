package jsonschema

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/compat/jsonschema/search"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

// shallow is the depth up to which a witness is taken as it is found.
const shallow = 12

// flatten looks for shallower witnesses by iterative deepening: a search goes
// depth first, and where definitions refer to each other it may come by all of them.
func (q *question) flatten(list []reasons.Reason) {
	within := logic.False
	for depth := 0; ; depth++ {
		deeper := func(r reasons.Reason) bool { return depthOf(r.Witness) > max(depth, shallow) }
		if !slices.ContainsFunc(list, deeper) || q.search.Ended() {
			return
		}
		within = q.table.And(q.table.Every(q.table.Everything(), within), compile.Step{Items: true, To: logic.Endless}.Wrap(q.table, within))
		writes := q.table.And(q.writes, within)
		a := q.search.Find(writes, q.reads.Not())
		if a.Status != search.Found {
			continue
		}
		for _, better := range q.walk(writes, a.Value).Reasons {
			if i := slices.IndexFunc(list, better.Same); i >= 0 && deeper(list[i]) {
				list[i] = better
			}
		}
	}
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
