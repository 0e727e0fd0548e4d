package rules

// This file reads from SQL which rows a statement locks.

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// Regular expressions for normalized SQL.
const (
	lockingClause = `\bfor\s+(?:no\s+key\s+)?update\b`
	keyCondition  = `\b(\w+)"?\s*=\s*(\$\d+|\?)` // captures the column and the placeholder
	lockedTable   = `\b(?:from|update)\s+(?:only\s+)?(?:"?\w+"?\.)?"?(\w+)`
	exclusiveLock = `advisory_(?:xact_)?lock\s*\(` // a shared lock does not make transactions wait for each other
)

// A rowLock is a statement that locks rows. Its Effect belongs to the function that runs the statement, or to a caller.
type rowLock struct {
	*link.Effect
	table string    // empty for an advisory lock
	keys  []lockKey // the conditions that select the row

	// ordered means that the lock rules out a deadlock with later locks. The statement sorts
	// its rows, locks all rows, takes an advisory lock, or does not wait for a locked row.
	// locksInTransaction also sets the field if the Go code has sorted the key.
	ordered bool

	unlocks bool // the statement releases an advisory lock, and takes none
}

func (l rowLock) isAdvisory() bool { return l.table == "" }

// A lockKey is a condition such as id = $1 in a WHERE clause.
type lockKey struct {
	column string
	arg    int // the index of the argument that supplies the value, at the call site of the rowLock
}

// rowLockOf returns the lock that an effect takes: by UPDATE, by SELECT … FOR UPDATE, or as an exclusive advisory lock.
// It also returns the release of an advisory lock, unless that is deferred or follows an error.
// A lock in a callee's own transaction does not count.
func rowLockOf(values *provenance.Index, e *link.Effect) (rowLock, bool) {
	isQuery := e.Kind == catalog.Read || e.IsWrite()
	mayLock := e.Verb == sqltext.Select || e.Verb == sqltext.Update
	if !isQuery || !mayLock {
		return rowLock{}, false
	}
	var chain []*link.Effect // down to the call site that has the SQL
	for inner := e; inner != nil; inner = inner.Next {
		calleeBeginsTx := inner != e && inner.Site.In.Has(catalog.Begin)
		if calleeBeginsTx {
			break
		}
		if statement, ok := provenance.StatementOf(inner.Site, "advisory_"); ok {
			switch {
			case values.Pattern(exclusiveLock).MatchString(statement.Text):
				return rowLock{Effect: e, ordered: true}, true
			case strings.Contains(statement.Text, "advisory_unlock"):
				releasesInPlace := isSynchronous(e.How) && !onErrorPath(inner.Site) // otherwise later statements still run under the lock
				return rowLock{Effect: e, ordered: true, unlocks: true}, releasesInPlace
			}
		}
		chain = append(chain, inner)
		if statement, ok := provenance.StatementOf(inner.Site, "update"); ok { // UPDATE, or SELECT … FOR UPDATE
			return parseRowLock(values, chain, statement)
		}
	}
	return rowLock{}, false
}

// parseRowLock returns the lock of the statement at the end of a call chain.
func parseRowLock(values *provenance.Index, chain []*link.Effect, statement provenance.Statement) (rowLock, bool) {
	e, sql := chain[0], statement.Text
	table := values.Pattern(lockedTable).FindStringSubmatch(sql)
	onlyReads := e.Verb == sqltext.Select && !values.Pattern(lockingClause).MatchString(sql)
	if table == nil || onlyReads {
		return rowLock{}, false
	}
	lock := rowLock{Effect: e, table: table[1]}
	where := strings.Index(sql, "where")
	locksAllRows := where < 0
	lock.ordered = locksAllRows || containsAny(sql, "order by", "skip locked", "nowait")
	if lock.ordered {
		return lock, true
	}
	condition := sql[where:]
	for _, match := range values.Pattern(keyCondition).FindAllStringSubmatchIndex(condition, -1) {
		columnStart, columnEnd, placeholderStart := match[2], match[3], match[4] // offsets in condition
		column := condition[columnStart:columnEnd]
		arg, ok := outerArgument(chain, statement.Argument(where+placeholderStart))
		if ok && isKeyColumn(column) {
			lock.keys = append(lock.keys, lockKey{column, arg})
		}
	}
	return lock, true
}

// isKeyColumn reports whether a column's name suggests that it identifies one row.
func isKeyColumn(name string) bool {
	return slices.ContainsFunc([]string{"id", "key", "sku", "number", "code", "name"}, func(suffix string) bool { return strings.HasSuffix(name, suffix) })
}

// outerArgument returns the argument of a chain's first call that supplies an argument of its last call, if there is one.
// Both are indexes. For lock(ctx, from), whose body runs tx.Exec(ctx, sql, id), it maps 2 (id) to 1 (from).
func outerArgument(chain []*link.Effect, arg int) (int, bool) {
	first, inCallees := chain[0], chain[1:]
	for _, e := range slices.Backward(inCallees) {
		if arg >= len(e.Site.Args) {
			return 0, false
		}
		v := e.Site.Args[arg]
		if v.Kind == effects.Field && v.Base != nil && strings.HasSuffix(v.Text, ".ID") { // account.ID stands for account
			v = *v.Base
		}
		if !isOwnParam(v) {
			return 0, false
		}
		arg = v.Index
	}
	if arg >= len(first.Site.Args) {
		return 0, false
	}
	return arg, true
}
