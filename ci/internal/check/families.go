package check

import (
	"github.com/evctl/evctl/ci/report"
)

// FamilyNames returns the names of all families of rules, in the order of reports.
func FamilyNames() []string {
	return []string{"parse", "schema", "compat", "envelope", "lint", "rfc", "registry", "contract", "exception"}
}

// Families holds what became of each family in a check.
type Families map[string]*report.Family

// newFamilies starts with what is known before anything is looked at.
func newFamilies(s Scope) Families {
	l := Families{}
	unselected := "skipped by --only or --skip"
	if !s.Has(Schemas) { // evctl lint, which has neither flag
		unselected = "left to evctl check"
	}
	for _, name := range FamilyNames() {
		f := &report.Family{Name: name, State: report.NotLookedAt, Counts: map[string]int{}}
		if !s.Rules.Family(name) {
			f.Note = unselected
		}
		l[name] = f
	}
	return l
}

// Saw notes that a family was looked at, and how much of it.
func (l Families) Saw(name string, what string, n int) {
	f := l[name]
	f.State, f.Note = report.LookedAt, ""
	f.Counts[what] += n
}

// Skipped notes why a family was not looked at.
func (l Families) Skipped(name string, state report.State, why string) {
	l[name].State, l[name].Note = state, why
}

// List returns the families in the order of reports.
func (l Families) List() []report.Family {
	var out []report.Family
	for _, name := range FamilyNames() {
		out = append(out, *l[name])
	}
	return out
}

// missed counts a file that a family did not check.
func (l Families) missed(name string) {
	f := l[name]
	f.Counts["unchecked-files"]++
	if f.State == report.NotLookedAt || f.State == report.NotConfigured {
		f.State, f.Note = report.NotLookedAt, ""
	}
}
