package eventtype

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A Takeover is a type that no longer finds its subject because of a new subject.
type Takeover struct{ Type, From, By, Remedy string }

// Takeovers returns the types that the new subjects of a later index take from subjects
// which stay, sorted. A type that only the later settings redirect is left out.
func (x *Index) Takeovers(later *Index) (found []Takeover) {
	names := slices.Concat(later.subjects, slices.Collect(maps.Keys(later.settings.Types)), slices.Collect(maps.Keys(x.byWords)))
	slices.Sort(names)
	withNewSubjects := x.settings.Index(later.subjects)
	for _, name := range slices.Compact(names) {
		was := x.Find([]byte(name))
		isRemoved := slices.Contains(x.subjects, was) && !slices.Contains(later.subjects, was)
		if was == "" || isRemoved || later.Find([]byte(name)) == was {
			continue
		}
		for _, subject := range withNewSubjects.Candidates(name) {
			areOwnTypes := isSpelledAsType(was) && isSpelledAsType(subject)
			if subject != was && !areOwnTypes {
				found = append(found, Takeover{name, was, subject, later.restoreAdvice(name, was)})
			}
		}
	}
	return found
}

// isSpelledAsType reports whether a subject has dots, and only its hyphens make it an illegal type.
// Two such subjects with the same words differ as their events' types do, and each finds its own.
func isSpelledAsType(subject string) bool {
	hasBoth := strings.Contains(subject, ".") && strings.Contains(subject, "-")
	return hasBoth && IsLegal(strings.ReplaceAll(subject, "-", "_"))
}

// restoreAdvice says how a type finds a subject again. No setting overrides a subject's own name.
func (x *Index) restoreAdvice(name, subject string) string {
	if slices.Contains(x.subjects, name) {
		return fmt.Sprintf("make the new schema a version of %s, or rename the new subject", subject)
	}
	if x.settings.Types[name] != "" {
		return fmt.Sprintf("change the entry under event-types in evctl.yaml to %s: %s", yamlString(name), yamlString(subject))
	}
	return "rename the new subject, or " + x.setting(name, subject)
}
