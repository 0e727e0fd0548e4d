package sqlschema

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const day = 24 * time.Hour

// rowsOf returns the age and the columns of a removal, from the tokens after DELETE FROM.
func rowsOf(tokens []string, variables bool) (age time.Duration, by []string) {
	words, plain := slices.Clone(tokens), regexp.MustCompile(`^'[\w ]*$`)
	for i, t := range words {
		if plain.MatchString(t) { // a string is one word, so that it cannot be taken for code
			words[i] = strings.ToLower(strings.ReplaceAll(t, " ", "_"))
		} else if isString(t) {
			words[i] = "'"
		}
	}
	text := "from " + strings.Join(words, " ") + " "
	if regexp.MustCompile(` (or|union|except|case|join|using|exists|between|not (\(|in)|\) (is( not)?|[=<>! ]+) (true|false|unknown)) `).MatchString(text) {
		return 0, nil
	}
	age, queries := ageOf(text), strings.Count(text, " select ")
	switch {
	case age > 0 && queries == 0:
		return age, nil
	case age > 0 && queries == 1:
		if by = batchOf(text); by != nil {
			return age, by
		}
	case queries == 0 && !variables:
		_, condition, _ := strings.Cut(text, " where ")
		condition, _, _ = strings.Cut(condition, " returning ")
		for part := range strings.SplitSeq(condition, " and ") {
			by = append(by, equalsParameters(part)...)
		}
	}
	return 0, by
}

// equalsParameters returns the columns in "a = $1" or "(a, b) = ($1, name)".
func equalsParameters(condition string) (columns []string) {
	const column, value = `[\w.]+`, `(?:\$\d+|[a-z_][\w.]*)`
	m := regexp.MustCompile(`^(?:\( )*(` + column + `(?: , ` + column + `)*) (?:\) )?= (?:\( )?(` + value + `(?: , ` + value + `)*)[ )]*$`).FindStringSubmatch(condition)
	if m == nil {
		return nil
	}
	names := strings.Split(m[1], " , ")
	for i, v := range strings.Split(m[2], " , ") {
		if i < len(names) && !slices.Contains(names, v) && !strings.HasPrefix(v, "old.") && !strings.HasPrefix(v, "new.") {
			columns = append(columns, bare(names[i]))
		}
	}
	return columns
}

// batchOf returns the columns in "WHERE columns IN (SELECT columns FROM the same table".
func batchOf(text string) (columns []string) {
	const list = `([\w.]+(?: , [\w.]+)*)`
	m := regexp.MustCompile(`^from (?:only )?(\S+) (?:.* )?(?:where|and) (?:\( )*` + list + ` (?:\) )?(?:in|= any \( array) \( select ` + list + ` from (?:only )?(\S+) (?:as )?(?:\w+ )?where `).FindStringSubmatch(text)
	if m == nil || m[1] != m[4] {
		return nil
	}
	qualifier := regexp.MustCompile(`\w+\.`)
	if outer := qualifier.ReplaceAllString(m[2], ""); outer == qualifier.ReplaceAllString(m[3], "") {
		return strings.Split(outer, " , ")
	}
	return nil
}

// ageOf returns the age that a statement compares a column with, or 0 if that is no constant.
// The age of a row is not known from a column that holds the end of its life.
func ageOf(text string) time.Duration {
	const (
		clock = `(?:(?:now|(?:clock|statement|transaction)_timestamp) \( \)|current_timestamp|localtimestamp)`
		utc   = `'utc(?: :: text)?`
		now   = `(?:` + clock + `|` + clock + ` at time zone ` + utc + `|timezone \( ` + utc + ` , ` + clock + ` \))`
	)
	found := regexp.MustCompile(` (?:where|and) (?:\( )*([\w.]+) < (?:= )?(?:\( )*`+now+` (?:\) )?- (?:interval '(\w*)|'(\w*) :: interval) (?:\) )*(?:$|(?:and|order|limit|for|returning) )`).
		FindAllStringSubmatch(text, 2)
	if len(found) != 1 || regexp.MustCompile(`expir|until|deadline`).MatchString(found[0][1]) {
		return 0
	}
	units := map[string]time.Duration{"second": time.Second, "minute": time.Minute, "hour": time.Hour, "day": day, "week": 7 * day, "mon": 30 * day, "month": 30 * day, "year": 365 * day}
	words, age := strings.Fields(strings.ReplaceAll(found[0][2]+found[0][3], "_", " ")), time.Duration(0)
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

func intervalText(age time.Duration) string {
	switch {
	case age%day == 0:
		return fmt.Sprintf("%d days", age/day)
	case age%time.Hour == 0:
		return fmt.Sprintf("%d hours", age/time.Hour)
	}
	return fmt.Sprintf("%d seconds", age/time.Second)
}
