package provenance

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// A Statement is constant text that a site passes, read as SQL.
type Statement struct {
	Text    string // lower case, without comments
	spelled string // as the code has it
	first   int    // index of the argument for $1
}

// StatementOf returns the first constant argument of a site that contains a keyword, or the text
// that its receiver was prepared with. A prepared statement counts where it is executed.
func StatementOf(s *link.Site, keyword string) (Statement, bool) {
	if s.Site.Has(catalog.Prepare) && s.Roles[catalog.SQL].Kind == effects.Const && isExecuted(s) {
		return Statement{}, false // the statement counts at the site that executes it
	}
	if prepare := preparedBy(s); prepare != nil {
		first := 0 // stmt.Exec(a, b)
		if strings.HasSuffix(s.Func, "Context") {
			first = 1 // stmt.ExecContext(ctx, a, b)
		}
		return statement(prepare.Roles[catalog.SQL], keyword, first)
	}
	for i, arg := range s.Args {
		if found, ok := statement(arg, keyword, i+1); ok {
			return found, true
		}
	}
	return Statement{}, false
}

// statement reads a value as SQL, and reports whether it is a constant with the keyword outside of comments.
// First is the index of the argument for $1.
func statement(v effects.Value, keyword string, first int) (Statement, bool) {
	if v.Kind != effects.Const || len(v.Text) <= len(keyword) {
		return Statement{}, false
	}
	text := strings.ToLower(v.Text)
	if !strings.Contains(text, keyword) {
		return Statement{}, false
	}
	text = cutAll(text, "--", "\n")
	text = cutAll(text, "/*", "*/")
	return Statement{Text: text, spelled: v.Text, first: first}, strings.Contains(text, keyword)
}

// preparedBy returns the site of the same function that has prepared the statement which a site executes, or nil.
func preparedBy(s *link.Site) *link.Site {
	call := trace.Operand{Value: s.Recv, In: s.In}.LocalProducer()
	if call == nil || !call.Site.Has(catalog.Prepare) || !s.Site.Has(catalog.Query) {
		return nil
	}
	return call
}

func isExecuted(prepare *link.Site) bool {
	return slices.ContainsFunc(prepare.In.Sites, func(s *link.Site) bool { return preparedBy(s) == prepare })
}

// Argument returns the index of the site's argument for the placeholder, $n or ?, at an offset of the text.
func (s Statement) Argument(offset int) int {
	if s.Text[offset] == '?' {
		return s.first + strings.Count(s.Text[:offset], "?")
	}
	rest := s.Text[offset+1:]
	digits := strings.TrimSuffix(rest, strings.TrimLeft(rest, "0123456789"))
	n, _ := strconv.Atoi(digits) // without digits n is 0, which counts as $1
	n = min(n, math.MaxUint16)   // the sum must not overflow
	return s.first + max(n-1, 0)
}

// cutAll replaces each comment from start to end with a space.
func cutAll(text, start, end string) string {
	var b strings.Builder
	for text != "" {
		before, comment, _ := strings.Cut(text, start)
		b.WriteString(before + " ")
		_, text, _ = strings.Cut(comment, end)
	}
	return b.String()
}
