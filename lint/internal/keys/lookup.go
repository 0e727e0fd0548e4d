package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file decides whether the next attempt looks up the key that this attempt stores:
//
//	key := load(order.ID) // the lookup
//	if key == "" {
//		key = uuid.NewString()
//		save(order.ID, key) // the write, to the same row
//	}

// findsAgain reports whether one of a key's lookups selects a row to which the key is written.
func (q *query) findsAgain(key Origin) bool {
	for _, lookup := range key.lookups {
		for _, write := range key.writes {
			if sameStore(lookup, write) && q.sameRow(lookup, write) {
				return true
			}
		}
	}
	return false
}

// sameStore reports whether two calls use the cache, or tables that are not known to differ.
func sameStore(read, write trace.Ref) bool {
	r, w := storeEffect(read), storeEffect(write)
	if r == nil || w == nil {
		return false
	}
	if usesCache(r) || usesCache(w) {
		return usesCache(r) && usesCache(w)
	}
	tableUnknown := r.Table == "" || w.Table == ""
	if tableUnknown || r.Table == w.Table {
		return true
	}
	statement := strings.ToLower(read.Site().Roles[catalog.SQL].Text)
	return strings.Contains(statement, "join "+w.Table) // an effect names only one table, but a query may join others
}

// storeEffect returns the effect of a call on a database or a cache, or nil. A helper may get its table from a caller,
// so storeEffect goes up the call stack and prefers the first version of the effect that names a table.
func storeEffect(call trace.Ref) (found *link.Effect) {
	for caller := range call.Stack() {
		if caller.Site() == nil {
			break
		}
		for _, e := range caller.Site().Effects {
			if e.At() != call.Site() || !usesStore(e) {
				continue
			}
			if e.Table != "" {
				return e
			}
			found = e
		}
	}
	return found
}

// sameRow reports whether a write is given a value that selects the row of a lookup, or that the lookup returned.
func (q *query) sameRow(lookup, write trace.Ref) bool {
	// Each call gets its own query, so that shareInput can compare the values that the two queries have visited.
	selecting, written := q.newQuery(), q.newQuery()
	for _, argument := range lookup.ChainArguments() {
		if selecting.value(argument).has(Fresh) {
			return false // each attempt looks up another row
		}
	}
	fromLookup := func(o Origin) bool { return o.isRead() && o.readBy == lookup }
	for _, argument := range write.ChainArguments() {
		values := written.value(argument)
		// The key itself may come from the lookup, but says nothing about the row. Only SQL takes the key
		// as an argument of its own: an ORM gets the key as a part of the row.
		isKey := hasSQL(write) && values.has(Fresh)
		if !isKey && slices.ContainsFunc(values, fromLookup) {
			return true
		}
	}
	return shareInput(selecting, written)
}

// shareInput reports whether the values of two queries come from a common input, such as order.ID.
// An input is a parameter, an element, or a value that a call returns or fills. Constants and settings do not count.
func shareInput(a, b *query) bool {
	inputs := []lineage.Op{lineage.Param, lineage.Result, lineage.After, lineage.Element}
	for value, found := range a.values.Visited() {
		mayBeConstantOrSetting := found.least() < Stable
		if !slices.Contains(inputs, value.Def().Op) || mayBeConstantOrSetting {
			continue
		}
		for other := range b.values.Visited() {
			if value.Overlaps(other) {
				return true
			}
		}
	}
	return false
}
