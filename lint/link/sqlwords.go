package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/effects"
)

// sqlWords holds the keywords, the names and the operators = and > of a statement, in lower case.
type sqlWords []string

// sqlWords returns the words of the effect's statement, or nil if its text is not constant.
func (e *Effect) sqlWords() sqlWords {
	text, ok := e.constantSQL()
	if !ok {
		return nil
	}
	operators := strings.NewReplacer("<>", " ", ">=", " > ", ">", " > ", "=", " = ")
	spaced := operators.Replace(sqltext.Normalize(text))
	return strings.FieldsFunc(spaced, func(r rune) bool { return strings.ContainsRune(" ,.();", r) })
}

// constantSQL returns the statement of the effect: the first constant on its call chain
// that is passed as the SQL of a callee or of the sink.
func (e *Effect) constantSQL() (string, bool) {
	for ; !e.isSink(); e = e.Next {
		param := e.Next.SQL
		if param.Kind != effects.Param || param.Index >= len(e.Site.Args) {
			continue
		}
		if arg := e.Site.Args[param.Index]; arg.Kind == effects.Const {
			return arg.Text, true
		}
	}
	text := e.Site.sqlText()
	return text.Text, text.Kind == effects.Const
}

// after returns the words that follow the first occurrence of a keyword.
func (w sqlWords) after(keyword string) sqlWords {
	if i := slices.Index(w, keyword); i >= 0 {
		return w[i+1:]
	}
	return nil
}

// filtersBy reports whether a column appears after the statement's WHERE.
func (w sqlWords) filtersBy(column string) bool { return slices.Contains(w.after("where"), column) }

// cursorColumn returns the column by which a read takes the rows above a position, or "". Here it is id:
//
//	SELECT … WHERE id > $1 ORDER BY id
func (w sqlWords) cursorColumn() string {
	filter, order := w.after("where"), w.after("order")
	for i := 1; i < len(filter); i++ {
		column := filter[i-1]
		if filter[i] == ">" && slices.Contains(order, column) {
			return column
		}
	}
	return ""
}

// assignedColumns returns the columns that an update or an upsert sets.
func (w sqlWords) assignedColumns() []string {
	var columns []string
	set := w.after("set")
	for i := 1; i < len(set) && set[i] != "where"; i++ {
		if set[i] == "=" {
			columns = append(columns, set[i-1])
		}
	}
	return columns
}
