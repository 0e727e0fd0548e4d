package relay

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// The patterns apply to normalized text.
const placeholder = `(?:\$\d+|\?|[:@]\w+|\x00)`

var (
	byKey       = &pattern{expr: `\b(?:\w*id|seq\w*) ?(?:= ?(?:any ?\( ?)?|in ?\(? ?)` + placeholder}
	onlyKey     = &pattern{expr: `^ ?(?:\w+\.)?\w*id ?(?:= ?(?:any ?\( ?)?|in ?\(? ?)` + placeholder + `[ );]*$`}
	byAge       = &pattern{expr: `\binterval\b|(?:_at|_on|time\w*|date|created|\bts) ?<`}
	stateFilter = &pattern{expr: `\b(\w+) is (?:null|false|not true)|\bnot (\w+)|\b(\w+) ?(?:=|<>|!=| in ?\() ?(?:false|0|'[^']*')|\b(\w*stat(?:us|e)) ?(?:=|<>|!=| in\b)`}
	doneFilter  = &pattern{expr: `\bis (?:not null|true)|= ?true|\w*stat(?:us|e) ?(?:=| in\b)`}
	greater     = &pattern{expr: `\b(\w+) ?\)? ?>=? ?(?:\(? ?` + placeholder + `|(?:coalesce ?\( ?)?\( ?select\b)`}
	position    = &pattern{expr: `^(?:id|\w+_id|\w*seq\w*|offset|position|ts|timestamp|(?:created|occurred|inserted)\w*)$`}
	setClause   = &pattern{expr: `\b(?:set|key update) (.*?)(?: where | from | returning |$)`}
	sum         = &pattern{expr: `^(?:\w+\.)?(\w+) ?[+-] ?` + placeholder}
	orZero      = &pattern{expr: `\b(?:coalesce|ifnull) ?\( ?([\w.]+) ?, ?0 ?\)`}
	inserted    = &pattern{expr: `\binto [^(]+\(([^)]*)\)(.*)`}
	ownsKeys    = &pattern{expr: `\bnot exists\b|advisory|\b\w*(?:bucket|shard|partition)\w* ?(?:=| in\b)`}
	removal     = &pattern{expr: `\bdelete\b|\binsert into \S*(?:archive|history)`}
	noPayload   = &pattern{expr: `\b(?:delete|insert)\b|\bselect count from\b`}
	onlyID      = &pattern{expr: `^ ?(?:\w+\.)?(?:id|seq|1) ?;?$`}
	lockedAlias = &pattern{expr: `\bfor (?:no key )?update of (\w+)`}
)

// A pattern is compiled on first use, so that no work is done before main.
type pattern struct {
	expr     string
	once     sync.Once
	compiled *regexp.Regexp
}

func (p *pattern) regexp() *regexp.Regexp {
	p.once.Do(func() { p.compiled = regexp.MustCompile(p.expr) })
	return p.compiled
}

// conditions returns the text from the first WHERE on. Fragments from a query
// builder have no verb and are returned whole.
func conditions(text string) string {
	if _, after, ok := strings.Cut(text, " where "); ok || sqltext.Read(text).Verb != sqltext.Unknown {
		return after
	}
	return text
}

// stateColumns returns the columns by which a statement selects pending rows.
func stateColumns(text string) []string {
	var columns []string
	for _, m := range stateFilter.regexp().FindAllStringSubmatch(conditions(text), -1) {
		if column := strings.Join(m[1:], ""); column != "exists" && column != "null" && !containsAny(column, "type", "topic", "tenant") {
			columns = append(columns, column)
		}
	}
	return columns
}

// isCleanup reports whether a DELETE selects rows by age or state, and not the
// rows that the relay holds.
func isCleanup(text string) bool {
	where := conditions(text)
	if byKey.regexp().MatchString(where) || strings.Contains(where, "skip locked") && strings.Contains(where, "returning") {
		return false
	}
	return byAge.regexp().MatchString(where) || doneFilter.regexp().MatchString(where) || containsAny(where, "attempts >", "retries >", "retry_count >")
}

// onlyRemoves reports whether a statement deletes or archives rows and returns no payload.
func onlyRemoves(text string) bool {
	var outer strings.Builder // the text outside of parentheses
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
	statement, returned, returns := strings.Cut(outer.String(), "returning")
	return removal.regexp().MatchString(text) && noPayload.regexp().MatchString(statement) && (!returns || onlyID.regexp().MatchString(returned))
}

// cursorColumn returns the column that a query uses as its only record of
// progress, or "". A query that waits for older transactions to end skips no row.
func cursorColumn(text string) string {
	if len(stateColumns(text)) > 0 || strings.Contains(text, "snapshot_xmin") {
		return ""
	}
	for _, m := range greater.regexp().FindAllStringSubmatch(conditions(text), -1) {
		if position.regexp().MatchString(m[1]) || strings.Contains(text, "order by "+m[1]) {
			return m[1]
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
	depth := 0
	for i := len(before) - 1; i >= 0; i-- {
		switch before[i] {
		case ')':
			depth++
		case '(':
			if depth--; depth < 0 {
				return before[i+1:]
			}
		}
	}
	return before
}

// lockedTable returns the table whose rows a query locks, or "".
func lockedTable(query string) string {
	if m := lockedAlias.regexp().FindStringSubmatch(query); m != nil {
		if table := regexp.MustCompile(`(?:from|join|,) (?:\w+\.)?(\w+) (?:as )?` + m[1] + `\b`).FindStringSubmatch(query); table != nil {
			return table[1]
		}
		return m[1]
	}
	return sqltext.Read(query).Table
}

// An assignment is one item of a SET clause.
type assignment struct {
	column, value string
	parameter     int // number of the placeholder that is the value, from 1; 0 if there is none
}

// assignments returns the items of the SET clause of an update or upsert.
func assignments(text string) []assignment {
	span := setClause.regexp().FindStringSubmatchIndex(text)
	if span == nil {
		return nil
	}
	var out []assignment
	marks := strings.Count(text[:span[2]], "?")
	for item := range strings.SplitSeq(text[span[2]:span[3]], ",") {
		marks += strings.Count(item, "?")
		column, value, ok := strings.Cut(item, "=")
		if !ok {
			continue
		}
		value, _, _ = strings.Cut(strings.TrimSpace(value), "::")
		a := assignment{column: strings.TrimSpace(column[strings.LastIndexByte(column, '.')+1:]), value: value}
		if value == "?" {
			a.parameter = marks
		} else if number, ok := strings.CutPrefix(value, "$"); ok {
			a.parameter, _ = strconv.Atoi(number)
		}
		out = append(out, a)
	}
	return out
}

func containsAny(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}
