package report

import (
	"slices"
	"strings"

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
		return !f.Waived() && !s.isStandingDoubt(f) && (f.Severity > evctl.Info || s.fails(f.Severity))
	}
	return s.Hook && !s.Verbose && !slices.ContainsFunc(r.Findings, needsAttention)
}

// view returns the part of a report that text, Markdown and GitHub's annotations show.
func (s Style) view(r *Report) *Report {
	if !s.isBrief() {
		return r
	}
	brief := *r
	brief.Notes = slices.DeleteFunc(slices.Clone(r.Notes), func(note string) bool { return slices.Contains(r.Background, note) })
	isLeftOut := s.isStandingDoubt
	if r.OfChange {
		isLeftOut = func(f evctl.Finding) bool { return isOfEarlierChange(f) || s.Hook && s.isStandingDoubt(f) }
	}
	brief.Findings = slices.DeleteFunc(slices.Clone(r.Findings), isLeftOut)
	brief.Summarize()
	return &brief
}

// isStandingDoubt reports whether a finding fails nothing, and only names missing evidence or an
// unread language. Only the pull request that brings such a finding hears of it.
func (s Style) isStandingDoubt(f evctl.Finding) bool {
	isUnread := f.Rule == "lint/not-analysed" && f.Severity == evctl.Info
	return (isUnread || lacksEvidence(f)) && !s.fails(f.Severity)
}

// isOfEarlierChange reports whether an earlier change answers for a finding.
func isOfEarlierChange(f evctl.Finding) bool {
	return settled(f) && (f.Accepted != nil || f.Baseline != nil)
}

// families returns the families to list.
func (s Style) families(r *Report) []Family {
	if s.isBrief() {
		return nil
	}
	return r.Families
}

// notes returns the sentences that close a report.
func (s Style) notes(r *Report) []string {
	notes := append(slices.Clone(r.Notes), r.Incomplete)
	if s.Verbose {
		notes = append(notes, r.UpgradeNotes...)
	}
	basis := []string{against(r.Against)}
	switch {
	case !s.isBrief():
		notes = append(notes, strictly(r.Summary), exceptionsInUse(r.Findings))
	case r.Summary.Error == 0:
		basis = nonEmpty([]string{checked(r.Families), against(r.Against)})
		if notes = nonEmpty(notes); len(notes)+len(s.exemptions(r)) > 0 { // a pass with notes still has three lines
			return nonEmpty([]string{strings.Join(notes, " · "), strings.Join(basis, ", ")})
		}
	}
	return nonEmpty(append(notes, basis...))
}

func nonEmpty(texts []string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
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
		return "checked no schema, package or service"
	}
	return "checked " + counted(counts)
}
