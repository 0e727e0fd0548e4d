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

// This file finds the statements that delete rows by age, and reads that age:
//
//	DELETE FROM inbox WHERE created_at < now() - interval '7 days'
//	DELETE FROM inbox WHERE created_at < $1 -- with time.Now().Add(-retention)

// Regular expressions for the parts of a statement in lower case.
const (
	unitPattern = `(sec|min|hour|hr|day|week|mon|year|[smhdw]\b)[a-z]*`
	placeholder = `(\$\d+|\?)`
	timeColumn  = `\b(?:\w*(?:_at|_on|time|timestamp|date|until)|created|updated|expires|expiry|ts)\b"?`

	spanFactor   = `(?:` + placeholder + `(?:::\w+)?\s*\*\s*)?`                                     // $1 *
	quotedSpan   = `(?:interval\s*)?'([-+]?\d[^']*)'(?:\s+` + unitPattern + `)?`                    // interval '7' day
	unquotedSpan = `interval\s+(\d+|\?)\s+` + unitPattern                                           // interval 7 day
	computedSpan = `make_interval\(\s*` + unitPattern + `\s*(?:=>|:=)\s*(\d+|\$\d+)(?:::\w+)?\s*\)` // make_interval(days => 7)
	span         = spanFactor + `(?:` + quotedSpan + `|` + unquotedSpan + `|` + computedSpan + `)`
)

// The submatches of span, the expression for an SQL interval.
const (
	factorGroup = iota + 1
	quotedAmount
	quotedUnit
	unquotedAmount
	unquotedUnit
	computedUnit
	computedAmount
)

const (
	// byAge matches a WHERE clause that compares a time.
	byAge = `(?s)\bwhere\b.*(?:` + timeColumn + `\s*(?:<[^>]|>|\+)|<=?\s*\(?(?:now\(|current_(?:timestamp|date))|\binterval\b)`
	// cutoff matches "created_at < $1" and "now() - $1".
	cutoff = `(?:` + timeColumn + `\s*<=?|(?:now\(\)|current_timestamp)\s*-)\s*\(?` + placeholder
	// amount matches "1.5 hours" at the start of a text.
	amount = `^[-+]?(\d+(?:\.\d+)?)\s*` + unitPattern + `\s*`
)

// submatches holds the offsets of one match, as regexp's FindStringSubmatchIndex returns them.
// Group 0 is the whole match. The offsets of a group that has not matched are negative.
type submatches []int

func (m submatches) start(group int) int { return m[2*group] }

func (m submatches) end(group int) int { return m[2*group+1] }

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

// age returns the age at which a statement deletes rows, or 0 unless that is one known interval.
// The function bound returns the constant argument for the placeholder at an offset of the text.
func age(x *provenance.Index, text string, bound func(offset int) string) time.Duration {
	spans := x.Pattern(span).FindAllStringSubmatchIndex(text, 2)
	cutoffs := x.Pattern(cutoff).FindAllStringSubmatchIndex(text, 2)
	if isAmbiguous := len(spans) > 1 || len(cutoffs) > 1; isAmbiguous {
		return 0
	}
	hasSpan, hasCutoff := len(spans) == 1, len(cutoffs) == 1
	switch {
	case !hasSpan && !hasCutoff:
		return 0
	case !hasSpan: // created_at < $1: the argument alone gives the age
		return quantity(x, bound(placeholderOf(cutoffs[0])), "")
	}
	interval := submatches(spans[0])
	// In now() - $1 * interval '1 day', the placeholder of the cutoff starts the span. Any other one may shift the age.
	if hasCutoff && placeholderOf(cutoffs[0]) != interval.start(0) {
		return 0
	}
	if isScaled(text, interval) {
		return 0
	}
	return spanLength(x, text, interval, bound)
}

// placeholderOf returns the offset of the placeholder in a match of cutoff, whose only group that placeholder is.
func placeholderOf(match submatches) int { return match.start(1) }

// isScaled reports whether a match of span is multiplied or divided by a value outside of the match.
func isScaled(text string, match submatches) bool {
	before := strings.TrimSpace(text[:match.start(0)])
	after := strings.TrimSpace(strings.TrimPrefix(text[match.end(0):], "::interval"))
	return strings.HasSuffix(before, "*") || strings.HasPrefix(after, "*") || strings.HasPrefix(after, "/")
}

// spanLength returns the duration of a match of span, or 0 if it is unknown.
// The function bound is as for [age].
func spanLength(x *provenance.Index, text string, match submatches, bound func(offset int) string) time.Duration {
	group := func(i int) string {
		start, end := match.start(i), match.end(i)
		switch {
		case start < 0:
			return ""
		case text[start] == '$' || text[start] == '?':
			return bound(start)
		}
		return text[start:end]
	}
	// Only one alternative matches, so the groups of the others are empty.
	number := group(quotedAmount) + group(unquotedAmount) + group(computedAmount)
	unit := group(quotedUnit) + group(unquotedUnit) + group(computedUnit)
	d := quantity(x, number, unit)
	hasFactor := match.start(factorGroup) >= 0
	if !hasFactor || d == 0 {
		return d
	}
	factor := group(factorGroup)
	if strings.HasPrefix(factor, provenance.Duration) { // d.Seconds() * interval '1 second'
		return quantity(x, factor, "")
	}
	n, _ := strconv.Atoi(factor) // a factor that is no integer gives 0, which means unknown
	return time.Duration(n) * d
}

// quantity parses a duration, and returns 0 if it cannot. The text is either a Go constant, written as the prefix
// provenance.Duration and nanoseconds, or SQL such as "1 day 12 hours". Unit completes a bare number such as "7".
func quantity(x *provenance.Index, text, unit string) time.Duration {
	if nanoseconds, ok := strings.CutPrefix(text, provenance.Duration); ok {
		n, _ := strconv.ParseInt(nanoseconds, 10, 64) // a text that is no number gives 0
		return time.Duration(n)
	}
	var sum time.Duration
	for rest := strings.ToLower(text) + " " + unit; rest != ""; {
		m := x.Pattern(amount).FindStringSubmatch(rest)
		if m == nil {
			return 0
		}
		matched, number, stem := m[0], m[1], m[2]
		n, _ := strconv.ParseFloat(number, 64) // the pattern matches only numbers
		sum += time.Duration(n * float64(length(stem)))
		rest = rest[len(matched):]
	}
	return max(sum, 0)
}

// length returns the duration of an SQL unit of time. A month has 30 days and a year 365.
// The unit is the stem that unitPattern captures. Its first letter identifies it, except that "mon" shares the m of "min".
func length(unit string) time.Duration {
	const day = 24 * time.Hour
	if unit == "mon" {
		return 30 * day
	}
	return map[byte]time.Duration{'s': time.Second, 'm': time.Minute, 'h': time.Hour, 'd': day, 'w': 7 * day, 'y': 365 * day}[unit[0]]
}
