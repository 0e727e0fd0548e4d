package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file classifies the values that a call gets from a database or a cache.

// anyColumn stands for a column whose position is not known.
const anyColumn = -1

// row returns the origin of a column that a call gets from a store. The result of
// a write is stored state only if a repeat is known to return it again.
func (q *query) row(call trace.Ref, column int) origins {
	callee, s := call.Def().Text, call.Site()
	read := origins{{Kind: Stable, Text: "the result of " + callee, marks: marks{readBy: call}}}
	write := writeOf(call)
	if write == nil {
		if selectsChangingValue(s.Roles[catalog.SQL].Text) {
			return only(Doubtful, "a query that counts rows or generates a value")
		}
		return read
	}
	inTx := s.InTx || s.In.InTx // in a transaction of the function, or of a caller
	switch {
	case strings.HasSuffix(callee, ".FirstOrCreate"): // a repeat finds the first attempt's row
		return read
	case alwaysInserts(write) && inTx: // a rollback would lose the row
		return only(Doubtful, "a row that is inserted in a transaction of this attempt")
	case alwaysInserts(write):
		return origins{{Kind: justStored, Text: "a row that this attempt inserts", writes: []trace.Ref{call}}}
	case keepsColumn(q.program.Role(write, catalog.SQL).Text, column):
		return read
	}
	return only(Doubtful, "the result of a write ("+callee+"), which a repeat may change")
}

// writeOf returns the write that a call into a library makes, or nil.
func writeOf(call trace.Ref) *link.Effect {
	if !isCatalogued(call) {
		return nil
	}
	for _, e := range call.Site().Effects {
		if resolved := withStatement(call, e); writesDatabase(resolved) {
			return resolved
		}
	}
	return nil
}

// withStatement returns the effect e of a call as seen from the caller that supplies its SQL text. This matters
// in a helper such as func exec(query string) { db.Exec(query) }, where the verb and the table are not known.
func withStatement(call trace.Ref, e *link.Effect) *link.Effect {
	for caller := range call.Stack() {
		if caller == call { // the stack starts with the call itself
			continue
		}
		textIsParameter := e.SQL.Kind != ""
		if !textIsParameter || caller.Site() == nil {
			break
		}
		ofCaller := caller.Site().Effects
		comesFromCall := func(o *link.Effect) bool { return o.At() == call.Site() }
		if i := slices.IndexFunc(ofCaller, comesFromCall); i >= 0 {
			e = ofCaller[i]
		}
	}
	return e
}

// alwaysInserts reports whether a write adds a row each time.
func alwaysInserts(write *link.Effect) bool {
	inserts := write.Verb == sqltext.Insert || strings.HasSuffix(write.Sink, ".Create")
	toleratesExistingRow := write.Ignore // as with ON CONFLICT
	return inserts && !toleratesExistingRow
}

// insertsByORM reports whether a call adds a row each time, and is given no SQL.
func insertsByORM(call trace.Ref) bool {
	write := writeOf(call)
	return write != nil && alwaysInserts(write) && !hasSQL(call)
}
