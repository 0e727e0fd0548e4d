package facts

import (
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

const (
	unit        = `(sec|min|hour|hr|day|week|mon|year|[smhdw]\b)[a-z]*`
	placeholder = `(\$\d+|\?)`
	timeColumn  = `\b(?:\w*(?:_at|_on|time|timestamp|date|until)|created|updated|expires|expiry|ts)\b"?`
	// The submatches of a span: a factor, a quoted interval and its unit, a number and its unit, a unit and its number.
	span = `(?:` + placeholder + `(?:::\w+)?\s*\*\s*)?(?:(?:interval\s*)?'([-+]?\d[^']*)'(?:\s+` + unit + `)?` +
		`|interval\s+(\d+|\?)\s+` + unit + `|make_interval\(\s*` + unit + `\s*(?:=>|:=)\s*(\d+|\$\d+)(?:::\w+)?\s*\))`
)

const (
	byAge  = `(?s)\bwhere\b.*(?:` + timeColumn + `\s*(?:<[^>]|>|\+)|<=?\s*\(?(?:now\(|current_(?:timestamp|date))|\binterval\b)`
	cutoff = `(?:` + timeColumn + `\s*<=?|(?:now\(\)|current_timestamp)\s*-)\s*\(?` + placeholder
	amount = `^[-+]?(\d+(?:\.\d+)?)\s*` + unit + `\s*`
)

// pruneAt returns the statement of a site if it deletes rows by age.
func pruneAt(x *provenance.Index, s *link.Site) (codefacts.Prune, bool) {
	statement, ok := provenance.StatementOf(s, "delete")
	if !ok {
		return codefacts.Prune{}, false
	}
	read := sqltext.Read(statement.Text)
	if read.Verb != sqltext.Delete || !x.Pattern(byAge).MatchString(statement.Text) {
		return codefacts.Prune{}, false
	}
	interval := age(x, statement.Text, func(offset int) string {
		return x.Constant(x.Argument(s, statement.Argument(offset)))
	})
	return codefacts.Prune{Position: s.Pos, Function: s.In.Subject(), Table: read.Table, Interval: interval, Constant: interval > 0}, true
}

// age returns the one interval of a statement, or 0. bound returns the constant of the placeholder at an offset.
func age(x *provenance.Index, text string, bound func(offset int) string) time.Duration {
	spans, cutoffs := x.Pattern(span).FindAllStringSubmatchIndex(text, 2), x.Pattern(cutoff).FindAllStringSubmatchIndex(text, 2)
	if len(spans) == 0 && len(cutoffs) == 1 {
		return quantity(x, bound(cutoffs[0][2]), "")
	}
	if len(spans) != 1 || len(cutoffs) > 1 || len(cutoffs) == 1 && cutoffs[0][2] != spans[0][0] {
		return 0
	}
	m := spans[0]
	before, after := strings.TrimSpace(text[:m[0]]), strings.TrimSpace(strings.TrimPrefix(text[m[1]:], "::interval"))
	if strings.HasSuffix(before, "*") || strings.HasPrefix(after, "*") || strings.HasPrefix(after, "/") {
		return 0
	}
	// Only one alternative matches, so the groups of the others are empty.
	group := func(i int) string {
		if m[2*i] < 0 {
			return ""
		}
		if c := text[m[2*i]]; c == '$' || c == '?' {
			return bound(m[2*i])
		}
		return text[m[2*i]:m[2*i+1]]
	}
	d := quantity(x, group(2)+group(4)+group(7), group(3)+group(5)+group(6))
	if m[2] < 0 || d == 0 {
		return d
	}
	factor := group(1)
	if strings.HasPrefix(factor, provenance.Duration) { // d.Seconds() * interval '1 second'
		return quantity(x, factor, "")
	}
	n, _ := strconv.Atoi(factor)
	return time.Duration(n) * d
}

// quantity reads a constant duration, or text such as "1 day 12 hours" followed by an optional unit. It returns 0 for anything else.
func quantity(x *provenance.Index, text, unit string) time.Duration {
	if nanoseconds, ok := strings.CutPrefix(text, provenance.Duration); ok {
		n, _ := strconv.ParseInt(nanoseconds, 10, 64)
		return time.Duration(n)
	}
	var sum time.Duration
	for rest := strings.ToLower(text) + " " + unit; rest != ""; {
		m := x.Pattern(amount).FindStringSubmatch(rest)
		if m == nil {
			return 0
		}
		n, _ := strconv.ParseFloat(m[1], 64)
		sum += time.Duration(n * float64(length(m[2])))
		rest = rest[len(m[0]):]
	}
	return max(sum, 0)
}

// length counts a month as 30 days and a year as 365.
func length(unit string) time.Duration {
	const day = 24 * time.Hour
	if unit == "mon" {
		return 30 * day
	}
	return map[byte]time.Duration{'s': time.Second, 'm': time.Minute, 'h': time.Hour, 'd': day, 'w': 7 * day, 'y': 365 * day}[unit[0]]
}
