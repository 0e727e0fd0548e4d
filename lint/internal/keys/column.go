package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// This file decides from the text of an SQL statement whether a repeat of the statement returns the same values.
// The result of a write that is not understood counts as changing.

// keepsColumn reports whether a write leaves a returned column of an existing row unchanged. Column is a position
// in the RETURNING clause, or anyColumn for all of them. This statement keeps column 0, but not column 1:
//
//	INSERT … ON CONFLICT (id) DO UPDATE SET tries = tries + 1 RETURNING key, tries
func keepsColumn(statement string, column int) bool {
	const returning = " returning "
	text := sqltext.Normalize(statement)
	i := strings.LastIndex(text, returning)
	hasUnknownPart := strings.Contains(text, sqltext.Hole) // such a part may assign any column
	if i < 0 || hasUnknownPart {
		return false
	}
	write, clause := text[:i], text[i+len(returning):]
	returned := strings.Split(strings.TrimRight(clause, "; "), ",")
	isPlainList := !strings.ContainsAny(clause, "*(") // each item between two commas is then one column
	isListed := 0 <= column && column < len(returned)
	if isPlainList && isListed {
		returned = returned[column : column+1]
	}
	_, set, _ := strings.Cut(write, " set ")
	set, _, _ = strings.Cut(set, " where ")
	return !slices.ContainsFunc(returned, func(name string) bool { return mayChange(set, unqualified(name)) })
}

// mayChange reports whether an item of a RETURNING clause may get another value, given the SET clause.
func mayChange(set, item string) bool {
	isExpression := strings.ContainsAny(item, "( ")
	assignsRow := strings.HasPrefix(set, "(") // SET (a, b) = …
	if isExpression || assignsRow {
		return true
	}
	if item == "*" {
		return set != ""
	}
	for assignment := range strings.SplitSeq(set, ",") {
		target, value, _ := strings.Cut(strings.ReplaceAll(assignment, " ", ""), "=")
		value = strings.TrimPrefix(value, "coalesce(")
		// The assignments a = a and a = COALESCE(a, …) keep the value, but excluded.a is the value of the new row.
		keepsValue := unqualified(value) == item && !strings.HasPrefix(value, "excluded.")
		isAssignment := value != "" // the split at commas also gives the later arguments of a function
		if isAssignment && unqualified(target) == item && !keepsValue {
			return true
		}
	}
	return false
}

// selectsChangingValue reports whether a query returns a value that the next attempt may not get again.
func selectsChangingValue(query string) bool {
	columns, _, _ := strings.Cut(sqltext.Normalize(query), " from ")
	functions := []string{"count(", "max(", "nextval(", "now(", "current_timestamp", "random(", "uuid(", "uuid_generate", "uuidv"}
	return slices.ContainsFunc(functions, func(function string) bool { return strings.Contains(columns, function) })
}

func unqualified(column string) string {
	return strings.TrimSpace(column[strings.IndexByte(column, '.')+1:])
}
