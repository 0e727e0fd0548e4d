package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// CheckThenAct reports a lookup of an idempotency key and a separate insert of it, which two requests can interleave.
var CheckThenAct = evctl.Rule{
	ID:       "lint/check-then-act",
	Severity: evctl.Warning,
	Doc: `Code checks whether an idempotency key is in a table, and inserts the key in a separate statement.

Two concurrent requests with the same key both find nothing, and both proceed. This is common, because clients retry
while the first request is still running. A transaction around both statements does not help: neither request sees the
other's uncommitted insert.

Add a unique constraint on the key and use ` + "`INSERT … ON CONFLICT DO NOTHING`" + `. If no row is inserted, another request
came first. An earlier lookup can save work, but does not prevent the race.
For Go and PostgreSQL, the middleware of
[pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md) does this.

If the insert is in the same transaction as the work, or the key is a column of the new record itself, a unique constraint
makes the code correct. The code does not show whether that constraint exists, so such cases are reported with low
confidence. Code that looks the key up again when the insert fails expects the constraint, and is not reported.`,
}

func checkCheckThenAct(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		lookup, insert := lookupThenInsert(f)
		if lookup == nil || readsAfterConflict(insert) {
			continue
		}
		finding := CheckThenAct.At(lookup.Site.Pos, "%s looks up a key (%s) and inserts it in a separate statement (%s): two concurrent requests can both miss the key",
			f.Name, lookup.Sink, insert.Sink)
		finding = f.About(finding, lookup, insert)
		finding.Path = insert.Sink // the name of the library function that inserts, such as sql.DB.Exec
		finding.Remedy = "make the key unique in the store, insert it first, and treat a conflict as a duplicate"
		report(finding, raceConfidence(lookup, insert))
	}
}

// raceConfidence is at most medium, because a unique constraint may refuse the second insert.
// It is low if the work fails together with the insert: such a constraint then makes the code correct.
func raceConfidence(lookup, insert *link.Effect) link.Confidence {
	isInTransaction := insert.InTx || inTx(insert.Site) // in a callee, or in this function
	if isInTransaction || createsBusinessRecord(insert) {
		return link.Low
	}
	return min(lookup.Confidence, insert.Confidence, link.Medium)
}

// lookupThenInsert returns a function's first read of keys, and a later insert of a key.
// The insert may be on the error path of the read: for many clients a missing row is an error.
//
//	err := db.QueryRow("SELECT … FROM idempotency_keys WHERE key = $1", key).Scan(&row)
//	if errors.Is(err, sql.ErrNoRows) { db.Exec("INSERT INTO idempotency_keys …", key) }
func lookupThenInsert(f *link.Func) (lookup, insert *link.Effect) {
	lookup = firstEffectAt(f.Sites, readsKeys)
	if lookup == nil {
		return nil, nil
	}
	for e := range effectsAt(sitesAfter(lookup.Site)) {
		isInsert := e.IsWrite() && addsDuplicate(e)
		if isInsert && isAboutKeys(e) && mayShareTable(e, lookup) {
			return lookup, e
		}
	}
	return nil, nil
}

// createsBusinessRecord reports whether an insert creates a record such as an order, with the key as one column.
func createsBusinessRecord(insert *link.Effect) bool {
	return namesBusinessRecord(insert.Table) && !isKeyTable(insert.Table)
}

// readsAfterConflict reports whether the code reads the key again when the insert fails.
// Such code expects a unique constraint: the second request takes the result of the first.
func readsAfterConflict(insert *link.Effect) bool {
	for e := range effectsAt(sitesAfter(insert.Site)) {
		mayFollowSuccess := followsInIteration(e.Site, insert.Site)
		followsFailure := inDeeperErrorBranch(e.Site, insert.Site) && !mayFollowSuccess
		if followsFailure && readsKeys(e) && mayShareTable(e, insert) {
			return true
		}
	}
	return false
}

// mayShareTable reports whether the tables of two effects are equal, or one is unknown.
func mayShareTable(a, b *link.Effect) bool {
	return a.Table == b.Table || a.Table == "" || b.Table == ""
}

func readsKeys(e *link.Effect) bool { return e.Kind == catalog.Read && isAboutKeys(e) }

func isKeyTable(table string) bool { return catalog.IsKeyName(table) || isInbox(table) }

// isAboutKeys reports whether an effect concerns idempotency keys or handled messages:
// by its table, by its SQL, or by the name of a function in its call chain.
func isAboutKeys(e *link.Effect) bool {
	sql := sqltext.Normalize(e.At().Roles[catalog.SQL].Text)
	_, afterColumns, hasFrom := strings.Cut(sql, " from ")
	if hasFrom && e.Kind == catalog.Read { // a query that only returns the key does not look it up
		sql = afterColumns
	}
	if isKeyTable(e.Table) || catalog.IsKeyName(sql) {
		return true
	}
	chain := append(e.Through(), e.Site.In)
	return slices.ContainsFunc(chain, func(f *link.Func) bool { return catalog.IsKeyName(unqualified(f.Name)) })
}
