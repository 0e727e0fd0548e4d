package report

import (
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/words"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A problem is what text and Markdown show and count once: a finding, and the
// findings that the same edit causes.
type problem struct {
	evctl.Finding
	repeats   []evctl.Finding // the same change in other subjects that import its file, other values of the enum, the same cause in other operations, or other messages of the type
	caused    []problem       // by a rename
	further   []problem       // other breaks at the same place
	elsewhere []problem       // the same break in other branches or subjects, or the same fault in other events
}

// findings returns all that the problem stands for, its own finding first.
func (p problem) findings() []evctl.Finding {
	all := append([]evctl.Finding{p.Finding}, p.repeats...)
	for _, c := range slices.Concat(p.listed(true), p.elsewhere) {
		all = append(all, c.findings()...)
	}
	return all
}

// problemsOf groups the findings of one change to a shared file or an enum, those of one cause in many operations,
// those of one unnamed type or of one place, and those that a rename causes under that rename. The summary counts the open and the accepted findings by problem.
func problemsOf(r *Report) ([]problem, Summary) {
	all := byType(byCause(byEnum(byChange(r.Findings))))
	renames := map[string][]*problem{} // by file
	for i, p := range all {
		if p.Rule == renameRule && len(renames[p.Position.File]) < maxGroups {
			renames[p.Position.File] = append(renames[p.Position.File], &all[i])
		}
	}
	isCaused := make([]bool, len(all))
	for i, p := range all {
		candidates := renames[p.Position.File]
		if at := slices.IndexFunc(candidates, func(rename *problem) bool { return causes(rename.Finding, p.Finding) }); at >= 0 {
			candidates[at].caused = append(candidates[at].caused, p)
			isCaused[i] = true
		}
	}
	var problems []problem
	for i, p := range all {
		if !isCaused[i] {
			problems = append(problems, p)
		}
	}
	problems = byPlace(problems)
	return problems, r.Summary.countedOnce(problems)
}

// countedOnce returns the summary with one finding for each problem.
func (s Summary) countedOnce(problems []problem) Summary {
	var grouped Summary
	for _, p := range problems {
		for _, f := range p.findings()[1:] {
			grouped.add(f)
		}
	}
	s.Error, s.Warning, s.Info = s.Error-grouped.Error, s.Warning-grouped.Warning, s.Info-grouped.Info
	s.Accepted -= grouped.Accepted
	return s
}

// SameCause returns the findings that text and Markdown show as one entry with the finding
// that has a fingerprint.
func (r *Report) SameCause(fingerprint string) []evctl.Finding {
	problems, _ := problemsOf(r)
	for _, p := range problems {
		if slices.ContainsFunc(p.findings(), func(f evctl.Finding) bool { return f.ID() == fingerprint }) {
			return p.findings()
		}
	}
	return nil
}

const renameRule = "compat/probable-rename"

// maxGroups limits the renames of one file that other findings are grouped under,
// since each finding is tried against each of them.
const maxGroups = 1000

// causes reports whether f is about the old or the new name of a rename. A
// finding that is more severe than the rename, or not waived by the same accepted
// break, stays on its own.
func causes(rename, f evctl.Finding) bool {
	if f.Rule == renameRule || family(f) != family(rename) || f.Subject != rename.Subject || !sameEntry(rename, f) || f.Severity > rename.Severity {
		return false
	}
	if rename.Below != "" { // the property is in a referenced document
		newName := jsondoc.UnescapePointer(path.Base(rename.Below))
		return within(f.Path, rename.Path) && (f.Key == rename.Key || f.Key == newName)
	}
	if rename.Old != nil && len(f.Breaks) > 0 && !slices.Contains(f.Breaks, rename.Old.Version) {
		return false
	}
	return about(f.Path, f.Key, rename.Path) || rename.Old != nil && f.Old != nil && about(f.Old.Path, f.Key, rename.Old.Path)
}

// sameEntry reports whether two findings are both open, or accepted by one entry.
func sameEntry(a, b evctl.Finding) bool {
	if a.Accepted != nil && b.Accepted != nil {
		return *a.Accepted == *b.Accepted
	}
	return !a.Waived() && !b.Waived()
}

// about reports whether a finding's path and key name a field: the path is inside
// the field, or is a keyword such as "required" of the object that has it.
func about(pointer, key, field string) bool {
	object, named := strings.CutSuffix(field, "/properties/"+jsondoc.EscapePointer(key))
	return field != "" && within(pointer, field) || named && path.Dir(pointer) == path.Clean("/"+object)
}

func within(pointer, parent string) bool { return strings.HasPrefix(pointer+"/", parent+"/") }

// title is the message, followed by who cannot read what.
func (p problem) title() string {
	var backward, forward bool
	for _, f := range p.findings() {
		if unreadable(f) {
			backward, forward = backward || f.Direction != evctl.Forward, forward || f.Direction != evctl.Backward
		}
	}
	title := p.lead().Message
	if lacksEvidence(p.Finding) {
		title = strings.Replace(title, p.Outcome, words.NoEvidence, 1)
	}
	switch {
	case backward && forward:
		return title + ": old and new readers cannot read each other's events"
	case backward:
		return title + ": new readers cannot read old events"
	case forward:
		return title + ": old readers cannot read new events"
	}
	return title
}

func lacksEvidence(f evctl.Finding) bool {
	isProbeTest := strings.HasPrefix(f.Key, "P-") // which ran, and so is inconclusive
	return f.Outcome == "inconclusive" && !isProbeTest
}

// unreadable reports whether a finding is an error that shows an event which a
// reader cannot read.
func unreadable(f evctl.Finding) bool {
	switch f.Rule {
	case "compat/field-removed", "compat/time-unit-changed": // the event is read, but may be misread
		return false
	}
	return family(f) == "compat" && f.Severity == evctl.Error &&
		f.Direction != "" && f.Witness != nil && (event(f.Witness) != "" || f.Witness.Read != "")
}

// evidence is the story of a caused finding, without a fix or reason of its own.
func evidence(f evctl.Finding) []line {
	return without(story(f), "was", "fix", "reason")
}
