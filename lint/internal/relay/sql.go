package relay

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// This file reads the clauses of normalized SQL.

// conditions returns the text after the first WHERE, or "" for a statement without one. Fragments from a query
// builder have no verb and are returned whole.
func conditions(text string) string {
	if _, after, ok := strings.Cut(text, " where "); ok {
		return after
	}
	if isFragment := sqltext.Read(text).Verb == sqltext.Unknown; isFragment {
		return text
	}
	return ""
}

// stateColumns returns the columns by which a statement selects pending rows.
func stateColumns(text string) []string {
	var columns []string
	for _, m := range stateFilter.regexp().FindAllStringSubmatch(conditions(text), -1) {
		column := strings.Join(m[1:], "") // only the submatch of the matching alternative has text
		isKeyword := column == "exists" || column == "null"
		isCategory := containsAny(column, "type", "topic", "tenant") // such a column does not change when a row is sent
		if !isKeyword && !isCategory {
			columns = append(columns, column)
		}
	}
	return columns
}

// isCleanup reports whether a DELETE selects rows by age or state, and not the
// rows that the relay holds.
func isCleanup(text string) bool {
	where := conditions(text)
	dequeuesRows := strings.Contains(where, "skip locked") && strings.Contains(where, "returning") // the delete is the relay's read
	if dequeuesRows || byKey.regexp().MatchString(where) {
		return false
	}
	byAttempts := containsAny(where, "attempts >", "retries >", "retry_count >")
	return byAttempts || byAge.regexp().MatchString(where) || doneFilter.regexp().MatchString(where)
}

// onlyRemoves reports whether a statement deletes or archives rows and returns no payload.
func onlyRemoves(text string) bool {
	statement, returned, returns := strings.Cut(outsideParentheses(text), "returning")
	if returns && !onlyID.regexp().MatchString(returned) {
		return false
	}
	return removal.regexp().MatchString(text) && noPayload.regexp().MatchString(statement)
}

func outsideParentheses(text string) string {
	var outer strings.Builder
	depth := 0
	for _, r := range text {
		switch {
		case r == '(':
			depth++
		case r == ')':
			depth--
		case depth == 0:
			outer.WriteRune(r)
		}
	}
	return outer.String()
}

// cursorColumn returns the column that a query uses as its only record of
// progress, or "". A query that waits for older transactions to end skips no row.
func cursorColumn(text string) string {
	if len(stateColumns(text)) > 0 || strings.Contains(text, "snapshot_xmin") {
		return ""
	}
	for _, m := range lowerBound.regexp().FindAllStringSubmatch(conditions(text), -1) {
		column := m[1]
		if positionColumn.regexp().MatchString(column) || strings.Contains(text, "order by "+column) {
			return column
		}
	}
	return ""
}

// skipLockedQuery returns the innermost query that has SKIP LOCKED, or "".
func skipLockedQuery(text string) string {
	before, _, ok := strings.Cut(text, "skip locked")
	if !ok {
		return ""
	}
	// The query starts after the nearest parenthesis that is still open, or else at the start of the text.
	depth := 0
	for i := len(before) - 1; i >= 0; i-- {
		switch before[i] {
		case ')':
			depth++
		case '(':
			depth--
			if depth < 0 {
				return before[i+1:]
			}
		}
	}
	return before
}

// lockedTable returns the table whose rows a query locks, or "".
func lockedTable(query string) string {
	m := lockedAlias.regexp().FindStringSubmatch(query)
	if m == nil {
		return sqltext.Read(query).Table
	}
	alias := m[1]
	declaration := regexp.MustCompile(`(?:from|join|,) (?:\w+\.)?(\w+) (?:as )?` + alias + `\b`)
	if table := declaration.FindStringSubmatch(query); table != nil {
		return table[1]
	}
	return alias
}

// An assignment is one item of a SET clause.
type assignment struct {
	column, value string
	parameter     int // number of the placeholder that is the value, from 1; 0 if there is none
}

func (a assignment) isPlaceholder() bool { return a.parameter > 0 }

// assignments returns the items of the SET clause of an update or upsert.
func assignments(text string) []assignment {
	span := setClause.regexp().FindStringSubmatchIndex(text)
	if span == nil {
		return nil
	}
	listStart, listEnd := span[2], span[3] // the bounds of the submatch
	before, list := text[:listStart], text[listStart:listEnd]
	var out []assignment
	questionMarks := strings.Count(before, "?")
	for item := range strings.SplitSeq(list, ",") {
		questionMarks += strings.Count(item, "?")
		column, value, ok := strings.Cut(item, "=")
		if !ok {
			continue
		}
		value, _, _ = strings.Cut(strings.TrimSpace(value), "::") // without a cast, as in $1::text
		a := assignment{column: strings.TrimSpace(lastName(column)), value: value}
		a.parameter = placeholderNumber(value, questionMarks)
		out = append(out, a)
	}
	return out
}

// placeholderNumber returns the number of the placeholder that a value is, or 0 if the value is none.
// A ? is numbered by its position, so questionMarks counts those of the statement up to and including the value.
func placeholderNumber(value string, questionMarks int) int {
	if value == "?" {
		return questionMarks
	}
	digits, ok := strings.CutPrefix(value, "$")
	if !ok {
		return 0
	}
	number, _ := strconv.Atoi(digits) // 0 for an expression such as $1 + 1
	return number
}
