package renames

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A pair is one declaration before and after a change.
type pair struct{ was, is declaration }

// without returns the declarations whose names the others lack.
func without(all, others []declaration) []declaration {
	taken := map[string]bool{}
	for _, d := range others {
		taken[d.fullName()] = true
	}
	return slices.DeleteFunc(slices.Clone(all), func(d declaration) bool { return taken[d.fullName()] })
}

// pairs gives each declaration that is gone at most one successor, by the surest sign first.
func pairs(gone, added []declaration, moves map[string]string) (found []pair) {
	renamed := map[string]bool{}
	for _, d := range slices.Concat(gone, added) {
		renamed[d.lastName()] = true
	}
	place := func(d declaration) string { return cmp.Or(moves[d.file], d.file) }
	keys := []func(declaration) string{
		func(d declaration) string { return path.Dir(place(d)) + " " + d.name },
		func(d declaration) string { return d.lastName() + " " + d.text },
		func(d declaration) string { return d.lastName() + " " + d.actions(renamed) },
		func(d declaration) string { return d.text },
		func(d declaration) string { return place(d) + " " + d.actions(renamed) },
		func(d declaration) string { return d.actions(renamed) },
	}
	for _, key := range keys {
		if len(gone) == 0 {
			break
		}
		waiting := map[string][]declaration{}
		for _, d := range gone {
			k := key(d)
			waiting[k] = append(waiting[k], d)
		}
		var paired []declaration
		for _, d := range added {
			if k := key(d); k != "" && len(waiting[k]) > 0 {
				found = append(found, pair{waiting[k][0], d})
				paired = append(paired, waiting[k][0], d)
				waiting[k] = waiting[k][1:]
			}
		}
		gone, added = without(gone, paired), without(added, paired)
	}
	return append(found, extended(gone, added, place, renamed)...)
}

// extended pairs each declaration with the first in its file that does the same and more.
func extended(gone, added []declaration, place func(declaration) string, renamed map[string]bool) (found []pair) {
	actions := make([][]string, len(added))
	for _, was := range gone {
		needed := slices.Collect(strings.Lines(was.actions(renamed)))
		for i, is := range added {
			if len(needed) < 2 || is.file != place(was) {
				continue
			}
			if actions[i] == nil {
				actions[i] = slices.Collect(strings.Lines(is.actions(renamed)))
			}
			if !slices.ContainsFunc(needed, func(a string) bool { return !slices.Contains(actions[i], a) }) {
				found = append(found, pair{was, is})
				added[i].file = "" // taken
				break
			}
		}
	}
	return found
}

var (
	// action matches a comment, the rest of a line that logs or makes an error, or else a string or a call.
	action = regexp.MustCompile(`//.*|/\*(?s:.*?)\*/|(?i:\b(?:fmt\.errorf|errors\.|s?log\.|logger\.)).*|` +
		`("(?:[^"\\\n]|\\.)*"|` + "`[^`]*`" + `)|(\w+)\(`)
	word = regexp.MustCompile(`\w+`)
)

// actions lists the strings and calls of a declaration, one to a line, without the names that the change renames.
func (d declaration) actions(renamed map[string]bool) string {
	var list strings.Builder
	for _, m := range action.FindAllStringSubmatch(d.text, -1) {
		switch literal, callee := m[1], m[2]; {
		case renamed[callee], slices.Contains(word.FindAllString(literal, -1), d.lastName()):
			list.WriteString("_\n")
		case literal+callee != "":
			list.WriteString(literal + callee + "\n")
		}
	}
	return list.String()
}
