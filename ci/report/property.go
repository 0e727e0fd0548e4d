package report

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// byProperty makes one problem of a break that several branches or subjects repeat, as generated schemas do.
// Breaks that weigh differently, or hit different consumers, stay apart.
func byProperty(all []problem) (problems []problem) {
	type edit struct {
		change
		description string
	}
	first := map[edit]int{}
	for _, p := range all {
		key := edit{changeOf(p.Finding), p.description()}
		key.at, key.origin, key.path, key.below = evctl.Position{}, "", "", ""
		if i, known := first[key]; known && family(p.Finding) == "compat" && len(p.further) == 0 {
			problems[i].elsewhere = append(problems[i].elsewhere, p)
			continue
		}
		first[key] = len(problems)
		problems = append(problems, p)
	}
	for i, p := range problems {
		problems[i] = p.ledByTypical()
	}
	return problems
}

// ledByTypical lets a place with the most frequent message stand for all places.
func (p problem) ledByTypical() problem {
	places := append([]problem{p}, p.elsewhere...)
	places[0].elsewhere = nil
	counts := map[string]int{}
	for _, place := range places {
		counts[place.Message]++
	}
	slices.SortStableFunc(places, func(a, b problem) int { return counts[b.Message] - counts[a.Message] })
	places[0].elsewhere = places[1:]
	return places[0]
}

// description is what two problems must have in common to be one break.
func (p problem) description() string {
	text := fmt.Sprint(element(p.Finding), p.Values, p.Direction, p.lead().Consumers, p.enumValues(), p.importers(true))
	for _, c := range p.caused {
		text += "\n" + c.Rule + " " + c.description()
	}
	return text
}

// element tells the breaks of one rule apart, wherever the schema has them.
func element(f evctl.Finding) string {
	if isKeyedByProperty(f) {
		return f.Key
	}
	return strings.TrimPrefix(f.Message, f.Subject+": ")
}

func isKeyedByProperty(f evctl.Finding) bool {
	return f.Key != "" && strings.HasPrefix(f.Rule, "compat/required-field-")
}

// isStatedBy reports whether a finding says what a row in the table of changes would say.
func (c Change) isStatedBy(f evctl.Finding) bool {
	// A removal may have no causes, because other branches hide its effect.
	isSameRemoval := c.Kind == Removed && f.Rule == "compat/required-field-removed" && path.Base(c.Path) == f.Key
	return isSameRemoval || slices.ContainsFunc(c.Causes, func(cause evctl.Finding) bool {
		return cause.Rule == f.Rule && cause.Key == f.Key && (cause.Path == f.Path || element(cause) == element(f))
	})
}
