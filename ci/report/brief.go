package report

import (
	"slices"

	"github.com/evctl/evctl"
)

func (s Style) isBrief() bool { return s.Brief && !s.Verbose }

// explains reports whether a finding shows its event and its fix even without Details.
func (s Style) explains(f evctl.Finding) bool {
	isSerious := f.Severity == evctl.Error || s.fails(f.Severity)
	return s.Brief && !s.Quiet && isSerious
}

// essentials returns the part of a story that a reader needs in order to act.
func essentials(lines []line) []line {
	return without(lines, "was", "also", "because", "see")
}

// isSilent reports whether a hook has no finding to show.
func (s Style) isSilent(r *Report) bool {
	needsAttention := func(f evctl.Finding) bool {
		return !f.Waived() && (f.Severity > evctl.Info || s.fails(f.Severity))
	}
	return s.Hook && !s.Verbose && !slices.ContainsFunc(r.Findings, needsAttention)
}

// families returns the families to list. A brief report lists those whose verdict leaves something out.
func (s Style) families(r *Report) []Family {
	if !s.isBrief() {
		return r.Families
	}
	return slices.DeleteFunc(slices.Clone(r.Families), func(f Family) bool {
		return !leavesDoubt(f) && f.Counts["unchecked-files"] == 0
	})
}

// notes returns the sentences that close a report.
func (s Style) notes(r *Report) []string {
	notes := append(slices.Clone(r.Notes), r.Incomplete)
	if s.Verbose {
		notes = append(notes, r.UpgradeNotes...)
	}
	notes = append(notes, strictly(r.Summary), exceptionsInUse(r.Findings))
	if s.isBrief() && r.Summary.Error == 0 {
		notes = append(notes, checked(r.Families))
	}
	notes = append(notes, against(r.Against))
	return slices.DeleteFunc(notes, func(note string) bool { return note == "" })
}

// checked says in one line what a pass rests on.
func checked(families []Family) string {
	counts := map[string]int{}
	for _, f := range families {
		for _, name := range []string{"subjects", "schemas", "events", "packages", "source-files", "services"} {
			if f.Counts[name] > counts[name] {
				counts[name] = f.Counts[name]
			}
		}
	}
	if counts["schemas"] > 0 {
		delete(counts, "subjects")
	}
	if len(counts) == 0 {
		return "checked no schema, package or service; -v says why"
	}
	return "checked " + counted(counts)
}
