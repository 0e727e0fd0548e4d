package provenance

import (
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// This file recognises the insert of an event into an outbox, and reads its columns.

// InsertsEvent reports whether an effect's site is the innermost handwritten call that adds an event to an outbox.
// An insert by pavedroad does not count, because the library validates the event and fills the columns.
func InsertsEvent(e *link.Effect) bool {
	if e.Kind != catalog.Outbox || relay.IsOwnTable(e.Table) {
		return false
	}
	byPavedroad := paved.Note(e.At(), note.Role) == note.RoleInsert
	if byPavedroad || isInsertedByCallee(e) || copiesRows(e.Site) {
		return false
	}
	if e.Verb != sqltext.Unknown {
		return e.Verb == sqltext.Insert
	}
	// The SQL is not known. The method must be named for an insert, or be a publish that ends in an outbox.
	method := e.Sink[strings.LastIndexByte(e.Sink, '.')+1:]
	creates := strings.Contains(method, "Create") || strings.Contains(method, "Insert") || strings.Contains(method, "PutItem")
	createsRow := creates && strings.Contains(e.Table, "outbox")
	return createsRow || e.At().Site.Has(catalog.Publish)
}

// isInsertedByCallee reports whether a handwritten callee has the outbox effect too, so that the site is not the innermost one.
func isInsertedByCallee(e *link.Effect) bool {
	inCallee := e.Next
	if inCallee == nil { // the site is the library call itself
		return false
	}
	callee := inCallee.Site.In
	return inCallee.Kind == catalog.Outbox && !callee.Generated
}

// copiesRows reports whether a statement has a SELECT and no placeholder, so that it inserts only stored rows.
func copiesRows(s *link.Site) bool {
	statement, ok := StatementOf(s, "select")
	return ok && !strings.ContainsAny(statement.Text, "$?@")
}

// A Column is a column of an INSERT statement, with the value that is inserted into it.
type Column struct {
	Name     string
	Argument int    // if the value is a placeholder, the index of the call's argument for it; otherwise -1
	Constant string // if the value is a string literal, its text without the quotes
}

// Columns returns the columns of INSERT INTO table (a, b) VALUES (…), or nil for another form.
func (s Statement) Columns() (out []Column) {
	head, values, ok := strings.Cut(s.Text, "values")
	if !ok {
		return nil
	}
	_, names, _ := strings.Cut(head, "(")
	names, _, _ = strings.Cut(names, ")")
	afterKeyword := len(s.Text) - len(values)
	offset := afterKeyword + strings.IndexByte(values, '(') + 1 // the start of the next value in s.Text
	for name := range strings.SplitSeq(names, ",") {
		if offset >= len(s.Text) {
			break
		}
		value := s.Text[offset : offset+expressionLength(s.Text[offset:])]
		c := Column{Name: strings.Trim(name, " \t\r\n\"`"), Argument: -1}
		if _, quoted, ok := strings.Cut(value, "'"); ok {
			constant, _, _ := strings.Cut(quoted, "'")
			c.Constant = s.spelling(constant)
		} else if at := strings.IndexAny(value, "$?"); at >= 0 {
			c.Argument = s.Argument(offset + at)
		}
		out = append(out, c)
		offset += len(value) + len(",")
	}
	return out
}

// spelling restores the original case of a string literal that was taken from the lower-case Text.
func (s Statement) spelling(constant string) string {
	quote := strings.Index(strings.ToLower(s.spelled), "'"+constant+"'")
	start, end := quote+1, quote+1+len(constant)
	if quote < 0 || end > len(s.spelled) {
		return constant
	}
	return s.spelled[start:end]
}

// expressionLength returns the bytes before the comma or the parenthesis that ends an expression.
func expressionLength(text string) int {
	depth, quoted := 0, false
	for i, c := range text {
		switch {
		case c == '\'':
			quoted = !quoted
		case quoted: // a comma or parenthesis in a string literal is text
			continue
		case c == '(':
			depth++
		case depth == 0 && (c == ',' || c == ')'):
			return i
		case c == ')':
			depth--
		}
	}
	return len(text)
}
