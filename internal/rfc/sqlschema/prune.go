package sqlschema

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// Prunes returns the statements that delete rows by age, in the functions, procedures and jobs of
// pg_cron that the migrations leave behind. A statement that a migration runs once is no prune.
func (s *Schema) Prunes() []codefacts.Prune {
	var all []codefacts.Prune
	for _, name := range slices.Sorted(maps.Keys(s.routines)) {
		all = append(all, s.routines[name]...)
	}
	return all
}

// define replaces the prunes of a routine. An empty body drops the routine.
func (a *applier) define(name, body string) {
	if a.routines == nil {
		a.routines = map[string][]codefacts.Prune{}
	}
	a.routines[name] = nil
	for _, statement := range PruneStatements(body) {
		interval := ageOf(statement)
		a.routines[name] = append(a.routines[name], codefacts.Prune{
			Position: a.at, Function: name, Table: sqltext.Read(statement).Table, Interval: interval, Constant: interval > 0,
		})
	}
}

// schedule follows a statement that schedules a job of pg_cron, or ends one.
func (a *applier) schedule(statement string) {
	if !strings.Contains(statement, "cron.") {
		return
	}
	call := regexp.MustCompile(`^select cron\.(?:un)?schedule(?:_in_database)? ?\( ?'([^']*)'(.*)`).FindStringSubmatch(sqltext.Normalize(statement))
	if call != nil {
		a.define("job "+call[1], call[2])
	}
}

// PruneStatements returns the DELETE statements in the text of a routine that may go by age: all but
// those that choose rows by equality alone, with a parameter. They are normalized, and end before their semicolon.
func PruneStatements(body string) []string {
	body = sqltext.Normalize(body)
	if !strings.Contains(body, "delete from") {
		return nil
	}
	var statements []string
	equalities := regexp.MustCompile(` where [\w.]+ ?= ?[\w.$']+( and [\w.]+ ?= ?[\w.$']+)*$`)
	parameter := regexp.MustCompile(`= ?[$a-z_]`)
	byParameter := func(statement string) bool {
		return equalities.MatchString(statement) && parameter.MatchString(strings.NewReplacer("true", "", "false", "").Replace(statement))
	}
	for _, part := range regexp.MustCompile(`;|\$[a-z_]*\$`).Split(body, -1) {
		before, rest, found := strings.Cut(part, "delete from ")
		if strings.Count(before, "'")%2 == 1 { // the statement is the text of a string
			rest = strings.ReplaceAll(regexp.MustCompile(`^(?:[^']|'')*`).FindString(rest), "''", "'")
		}
		if rest = strings.TrimSpace(rest); found && !byParameter(rest) {
			statements = append(statements, "delete from "+rest)
		}
	}
	return statements
}

// ageOf returns the least age of the rows that a statement deletes, or 0 if that is no constant.
// The age of a row is not known from a column that holds the end of its life.
func ageOf(statement string) time.Duration {
	const now = `(?:now\(\)|clock_timestamp\(\)|current_timestamp|localtimestamp)`
	found := regexp.MustCompile(`\b(?:where|and) \(*([\w.]+) ?<=? ?\(?`+now+` ?- ?(?:interval ?'([^']*)'|'([^']*)'::interval)\)*(?:$| (?:and|order|limit|for|returning)\b)`).
		FindAllStringSubmatch(statement, 2)
	if len(found) != 1 || regexp.MustCompile(`\b(or|union|except|case|join|using)\b|\bnot (\(|in\b|exists\b)`).MatchString(statement) ||
		regexp.MustCompile(`expir|until|deadline`).MatchString(found[0][1]) {
		return 0
	}
	tables := regexp.MustCompile(`\bfrom (?:only )?([\w.]+)`).FindAllStringSubmatch(statement, -1)
	if slices.ContainsFunc(tables, func(from []string) bool { return from[1] != tables[0][1] }) { // the age may be that of other rows
		return 0
	}
	const day = 24 * time.Hour
	units := map[string]time.Duration{"second": time.Second, "minute": time.Minute, "hour": time.Hour, "day": day, "week": 7 * day, "mon": 30 * day, "month": 30 * day, "year": 365 * day}
	words, age := strings.Fields(found[0][2]+found[0][3]), time.Duration(0)
	for ; len(words) >= 2; words = words[2:] {
		n, err := strconv.ParseUint(words[0], 10, 32)
		unit := units[strings.TrimSuffix(words[1], "s")]
		if err != nil || unit == 0 || time.Duration(n) > (100*365*day-age)/unit {
			return 0
		}
		age += time.Duration(n) * unit
	}
	if len(words) > 0 {
		return 0
	}
	return age
}
