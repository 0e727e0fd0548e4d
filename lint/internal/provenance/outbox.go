package provenance

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// InsertsEvent reports whether an effect's site is the innermost handwritten call that adds an event to an outbox.
func InsertsEvent(e *link.Effect) bool {
	if e.Kind != catalog.Outbox || paved.Note(e.At(), note.Role) == note.RoleInsert || e.Next != nil && e.Next.Kind == catalog.Outbox && !e.Next.Site.In.Generated {
		return false
	}
	mentions := func(text string, words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
	}
	if relay.IsOwnTable(e.Table) {
		return false
	}
	if statement, ok := StatementOf(e.Site, "select"); ok && !strings.ContainsAny(statement.Text, "$?@") {
		return false // copies stored rows
	}
	method := e.Sink[strings.LastIndexByte(e.Sink, '.')+1:]
	return e.Verb == sqltext.Insert || e.Verb == sqltext.Unknown && (e.At().Site.Has(catalog.Publish) || mentions(e.Table, "outbox") && mentions(method, "Create", "Insert", "PutItem"))
}

// A Column is one of an INSERT statement, with what is inserted into it.
type Column struct {
	Name     string
	Argument int    // the index of the site's argument, or -1
	Constant string // a quoted text
}

// Columns returns those of INSERT INTO table (a, b) VALUES (…), or nil for another form.
func (s Statement) Columns() (out []Column) {
	head, values, ok := strings.Cut(s.Text, "values")
	_, names, _ := strings.Cut(head, "(")
	names, _, _ = strings.Cut(names, ")")
	offset := len(s.Text) - len(values) + strings.IndexByte(values, '(') + 1
	for name := range strings.SplitSeq(names, ",") {
		if !ok || offset >= len(s.Text) {
			break
		}
		value := s.Text[offset : offset+expressionLength(s.Text[offset:])]
		c := Column{Name: strings.Trim(name, " \t\r\n\"`"), Argument: -1}
		if _, quoted, ok := strings.Cut(value, "'"); ok {
			c.Constant, _, _ = strings.Cut(quoted, "'")
			if at := strings.Index(strings.ToLower(s.spelled), "'"+c.Constant+"'") + 1; at > 0 && at+len(c.Constant) <= len(s.spelled) {
				c.Constant = s.spelled[at : at+len(c.Constant)]
			}
		} else if at := strings.IndexAny(value, "$?"); at >= 0 {
			c.Argument = s.Argument(offset + at)
		}
		out, offset = append(out, c), offset+len(value)+1
	}
	return out
}

// expressionLength returns the bytes before the comma or the parenthesis that ends an expression.
func expressionLength(text string) int {
	depth, quoted := 0, false
	for i, c := range text {
		switch {
		case c == '\'':
			quoted = !quoted
		case quoted:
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
