package relay

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// This file decides from the SQL of a write whether a repeat of the write does harm.

// Accumulates reports whether an update adds a given amount to a column, or subtracts one, whatever the state of
// the row. A repeat then changes the column again:
//
//	UPDATE accounts SET balance = balance + $1 WHERE id = $2
//
// For a query builder, each of the expressions is a column and its SQL fragment, such as {"balance", "balance + ?"}.
func Accumulates(e *link.Effect, expressions [][2]string) bool {
	isUpdate := e.Verb == sqltext.Update || len(expressions) > 0
	if !e.IsWrite() || !isUpdate {
		return false
	}
	text := sqlOf(e)
	// A condition such as status = 'open' or version = $3 may keep a repeat from finding the row.
	isGuarded := len(stateColumns(text)) > 0 || containsAny(conditions(text), "version", "seq", "offset", "last_", "event", "exists")
	if isGuarded {
		return false
	}
	items := assignments(withoutCoalesce(text))
	for _, expression := range expressions {
		column, fragment := expression[0], expression[1]
		fragment = withoutCoalesce(sqltext.Normalize(fragment))
		items = append(items, assignment{column: column, value: strings.TrimSpace(fragment)})
	}
	return slices.ContainsFunc(items, addsToItself)
}

// withoutCoalesce replaces COALESCE(column, 0) with the column.
func withoutCoalesce(text string) string { return orZero.regexp().ReplaceAllString(text, "$1") }

// addsToItself reports whether an assignment is like a = a + $1. An unknown column may be any.
func addsToItself(a assignment) bool {
	match := columnPlusAmount.regexp().FindStringSubmatch(a.value)
	if match == nil {
		return false
	}
	assigned, summand := strings.Trim(lastName(a.column), "`\""), match[1]
	return a.column == "" || sameName(assigned, summand)
}

// ChangesLockedState reports whether an update sets a state column that a read has selected under a row lock.
func ChangesLockedState(read, update *link.Effect) bool {
	isUpdate := update.IsWrite() && update.Verb == sqltext.Update
	if read.Kind != catalog.Read || !isUpdate || read.Table != update.Table {
		return false
	}
	columns, rest, _ := strings.Cut(sqlOf(read), " from ")
	if locksRows := strings.Contains(rest, " for update"); !locksRows {
		return false
	}
	return slices.ContainsFunc(assignments(sqlOf(update)), func(a assignment) bool {
		return isStateColumn(a.column) && strings.Contains(columns, a.column)
	})
}

// NamesKey reports whether an insert is given the value of a column that is unique
// by convention: id, order_id in orders, or an idempotency key.
func NamesKey(e *link.Effect) bool {
	m := intoClause.regexp().FindStringSubmatch(sqlOf(e))
	if m == nil {
		return false
	}
	columns, values := m[1], m[2]
	mayGenerateKey := containsAny(values, "uuid_generate", "random", "uuidv", "uuid(", "nextval", "default")
	if mayGenerateKey { // a repeat then gets another key
		return false
	}
	ownID := strings.TrimSuffix(lastName(e.Table), "s") + "_id"
	return slices.ContainsFunc(strings.Split(columns, ","), func(column string) bool {
		column = strings.Trim(column, " \"`")
		return column == "id" || column == ownID || catalog.IsKeyName(column)
	})
}

// ChangesState reports whether an update takes a row out of the state by which it selects the row.
// A repeat then finds no row.
//
//	UPDATE orders SET status = 'paid' WHERE id = $1 AND status = 'open'
func ChangesState(e *link.Effect) bool {
	if !e.IsWrite() || e.Verb != sqltext.Update {
		return false
	}
	text := sqlOf(e)
	return slices.ContainsFunc(assignments(text), func(a assignment) bool { return slices.Contains(stateColumns(text), a.column) })
}
