package sqlschema

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// maxParsed bounds the statements of one file that are parsed: their tree takes several hundred
// times as much memory.
const maxParsed = 2 << 20

// definitions returns a script without the parts that the parser need not or cannot read.
// The other parts keep their lines and columns.
func (a *applier) definitions(text string) string {
	session := strings.Fields(`\set \unset \echo \qecho \warn \encoding \timing \pset \restrict \unrestrict \copy \g \gset \x \t \a \o \d \dt \l`)
	var out strings.Builder
	file, done, size, previous := *a, 0, 0, ""
	atomic := false // in the body of a routine, after BEGIN ATOMIC
	for part := range sqltext.Split(text) {
		statement, blank := text[part.Start:part.End], text[done:part.Start]
		file.advance(blank)
		out.WriteString(spaces(blank))
		kept := false
		switch {
		case part.Verb == `\gexec`:
			if changesSchema(previous) {
				file.unknown(previous, buildsName(previous), `\gexec builds a statement at run time`)
			}
		case part.Data && !atomic:
			file.schedule(statement)
			file.fill(part.Verb, statement)
			file.calls(part.Verb, statement)
		case part.Verb == `\c`, part.Verb == `\connect`:
			a.connect(strings.Fields(statement)[1:])
		case slices.Contains(session, part.Verb) && !strings.Contains(statement, "AUTOCOMMIT"):
		case statement[0] == '\\':
			file.unknown("", true, fmt.Sprintf("the psql command %.40s is not followed; name a schema dump instead of the migrations", strings.TrimSpace(statement)))
		case part.Depth > maxDepth:
			file.unknown(statement, false, tooDeep)
		default:
			kept, size = true, size+len(statement)
			file.checkDatabase(statement)
			switch part.Verb {
			case "create":
				atomic = opensBody(statement)
			case "end":
				atomic = false
			case "do", "call":
				file.schedule(statement)
				file.calls(part.Verb, statement)
			}
		}
		if size > maxParsed {
			a.unknown(text, false, fmt.Sprintf("the definitions of one migration are over the limit of %d bytes; name a schema dump instead of the migrations", maxParsed))
			return ""
		}
		file.advance(statement)
		if done, previous = part.End, statement; !kept {
			statement = spaces(statement)
		}
		out.WriteString(statement)
	}
	return out.String()
}

// opensBody reports whether a statement goes on after its first semicolon.
func opensBody(statement string) bool {
	if !strings.Contains(strings.ToLower(statement), "atomic") {
		return false
	}
	tokens := sqltext.Tokens(statement)
	i := slices.Index(tokens, "atomic")
	return at(tokens, i-1) == "begin" && at(tokens, i+1) != "end"
}

// spaces returns white space that ends where a text ends, up to a column that nobody looks for.
func spaces(text string) string {
	const maxColumn = 1000
	last := text[strings.LastIndexByte(text, '\n')+1:]
	return strings.Repeat("\n", strings.Count(text, "\n")) + strings.Repeat(" ", min(utf8.RuneCountInString(last), maxColumn))
}
