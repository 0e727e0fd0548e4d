package sqlschema

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// A removal is a statement that may remove rows of a table, or overwrite them.
type removal struct {
	verb  string        // delete, update, truncate, drop, or the function, if any, that is given the table's name
	table string        // as written; "" if it is computed
	age   time.Duration // the least age of the rows; 0 if it is not known
	// by are the columns that pick the rows: from a subquery with the age, or else from parameters.
	// The statement is understood only if they are a key.
	by   []string
	sets []string // the columns that an update writes; nil if they are not known
}

// PruneStatements returns a statement for each place in the text of a routine that may remove or overwrite rows. It has
// the same effect on [Schema.Prunes] and [Schema.Rewrites], and holds nothing of the text but names and an age. The name
// of a table in a string is kept only as an argument of a function that starts with drop_, because any
// other string may be a credential.
func PruneStatements(body string) (statements []string) {
	for _, r := range removals(tokensOf(body), true, 0) {
		table, by := cmp.Or(r.table, "%i"), strings.Join(r.by, ", ")
		if strings.ContainsFunc(r.table, func(c rune) bool { return c != '.' && !sqltext.IsName(string(c)) && (c < '0' || c > '9') }) {
			table = `"` + table + `"`
		}
		old := fmt.Sprintf("created_at < now() - interval '%s'", intervalText(r.age))
		all := "delete from " + table
		if r.verb == "update" {
			all = "update " + table + " set " + cmp.Or(strings.Join(r.sets, " = null, "), "a") + " = null"
		}
		switch {
		case r.verb == "truncate":
			statements = append(statements, "truncate "+table)
		case r.verb == "drop" || strings.HasPrefix(bare(r.verb), "drop_"):
			statements = append(statements, "drop table "+table)
		case r.verb != "delete" && r.verb != "update":
		case r.age > 0 && by != "":
			statements = append(statements, fmt.Sprintf("%s where (%s) in (select %[2]s from %s where %s)", all, by, table, old))
		case r.age > 0:
			statements = append(statements, all+" where "+old)
		case by != "":
			statements = append(statements, all+" where "+strings.Join(r.by, " = $1 and ")+" = $1")
		default:
			statements = append(statements, all)
		}
	}
	return statements
}

func tokensOf(text string) []string {
	if isTemplate(text) {
		text = regexp.MustCompile(`\{\{[^{}';]+\}\}|\$\{[^{}';]+\}`).ReplaceAllString(text, placeholder)
	}
	return sqltext.Tokens(text)
}

// at returns a token, or "" outside.
func at(tokens []string, i int) string {
	if i < 0 || i >= len(tokens) {
		return ""
	}
	return tokens[i]
}

func isString(token string) bool { return strings.HasPrefix(token, "'") }

func bare(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

func hasAny(tokens []string, words ...string) bool {
	return slices.ContainsFunc(tokens, func(t string) bool { return !isString(t) && slices.Contains(words, bare(t)) })
}

// maxQuoting bounds the strings within strings that are read.
const maxQuoting = 8

// removals returns whatever may remove rows in code. Every string but a message may be run, so it is read
// as code too. Only code that is exact, and so known to run as written, has an age.
func removals(tokens []string, exact bool, depth int) (found []removal) {
	if depth > maxQuoting {
		return []removal{{verb: "delete"}}
	}
	variables := hasAny(tokens, "declare", "loop", "with") // a value may then come from a query
	var calls []string                                     // the words before the open parentheses
	merged, message, loops := "", false, hasAny(tokens, "loop")
	for i, t := range tokens {
		before, next := at(tokens, i-1), at(tokens, i+1)
		switch {
		case t == ";":
			calls, message = nil, false
		case t == "(":
			calls = append(calls, before)
		case t == ")":
			calls = calls[:max(len(calls)-1, 0)]
		case t == "raise":
			message = true
		case t == "merge" && next == "into":
			merged = tablesAt(tokens[i+2:])[0]
		case t == "delete" && before == "then" && next != "from":
			found = append(found, removal{verb: t, table: merged})
		case t == "delete" && (next == "from" || next == "%"):
			r := removal{verb: t}
			if next == "from" {
				r.table = tablesAt(tokens[i+2:])[0]
			}
			if exact && r.table != "" {
				r.age, r.by = rowsOf(extent(tokens[i+2:]), variables)
			}
			found = append(found, r)
		case t == "update" && before == "then" && next == "set":
			found = append(found, removal{verb: t, table: merged})
		case t == "update" && before != "for" && before != "do":
			if r, ok := updateAt(tokens[i+1:], exact, loops); ok {
				found = append(found, r)
			}
		case t == "truncate" && next != "", (t == "drop" || t == "alter") && next == "table":
			for _, table := range tablesAt(tokens[i+1:]) {
				found = append(found, removal{verb: strings.Replace(t, "alter", "drop", 1), table: table})
			}
		case isString(t) && !message:
			text := t[1:]
			whole := before == "as" || before == "do" || before == "execute" && slices.Contains([]string{"", ";", "using", "into"}, next)
			if next == "||" || !whole && strings.HasSuffix(text, " ") && !strings.Contains(strings.TrimSpace(text), " ") {
				text += "%s" // the rest is computed
			}
			inner := tokensOf(text)
			call, stored := at(calls, len(calls)-1), at(tokens, i-2) == ":" && before == "=" || before == "default"
			if len(inner) == 1 && sqltext.IsName(inner[0]) && (stored || sqltext.RunsCode("select "+call+"()")) { // unknown code may get a table's name
				found = append(found, removal{verb: call, table: inner[0]})
			}
			found = append(found, removals(inner, exact && whole, depth+1)...)
		}
	}
	return found
}

// updateAt reads the tokens after the word UPDATE, and reports whether they are a statement.
func updateAt(tokens []string, exact, loops bool) (r removal, ok bool) {
	head := tokens[:min(len(tokens), 5)] // ONLY t AS alias SET
	set := slices.Index(head, "set")
	if set < 1 && at(tokens, 0) != "%" || slices.Contains(head[:max(set, 0)], ";") {
		return r, false
	}
	r = removal{verb: "update", table: tablesAt(tokens)[0]}
	rest := extent(tokens[set+1:])
	if exact {
		r.sets = assigned(rest)
	}
	if where := slices.Index(rest, "where"); exact && !loops && r.table != "" && where >= 0 && !slices.Contains(rest[:where], "from") {
		r.age, r.by = rowsOf(slices.Concat(head[:set], rest[where:]), false)
	}
	return r, true
}

// assigned returns the columns that the tokens after SET write, or nil unless each assignment starts with "column =".
func assigned(tokens []string) (columns []string) {
	depth, plain := 0, regexp.MustCompile(`^\w+$`)
	for i, t := range slices.Concat([]string{","}, tokens) {
		switch {
		case isTemplate(t):
			return nil
		case t == "(":
			depth++
		case t == ")":
			depth--
		case depth > 0:
		case t == "where" || t == "returning":
			return columns
		case t == ",":
			if !plain.MatchString(at(tokens, i)) || at(tokens, i+1) != "=" {
				return nil
			}
			columns = append(columns, tokens[i])
		}
	}
	return columns
}

// tablesAt returns the list of tables at the start of tokens, with "" for a name that is computed.
func tablesAt(tokens []string) (tables []string) {
	for i := 0; ; i += 2 {
		for slices.Contains([]string{"table", "only", "if", "exists"}, at(tokens, i)) {
			i++
		}
		name := at(tokens, i)
		if next := at(tokens, i+1); !sqltext.IsName(name) || isTemplate(bare(name)) || slices.Contains([]string{"%", ".", "{"}, next) {
			return append(tables, "")
		} else if next == "*" {
			i++
		}
		if tables = append(tables, name); at(tokens, i+1) != "," {
			return tables
		}
	}
}

// extent returns the tokens up to the end of the statement or of the parentheses that they start in.
func extent(tokens []string) []string {
	depth := 0
	for i, t := range tokens {
		switch t {
		case "(":
			depth++
		case ")":
			depth--
		}
		if depth < 0 || t == ";" || t == "delete" || t == "set" {
			return tokens[:i]
		}
	}
	return tokens
}
