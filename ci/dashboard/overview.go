package dashboard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/listing"
)

// A repositoryRow says what is broken in a repository, what was let through, and whom both hit.
type repositoryRow struct {
	Repository
	Anchor                               string
	Breaks, DualWrites, Errors, Warnings figure
	Waivers                              []waiverRow
	Hits                                 string // the consumers that open or waived findings break
	Readers                              string // the other consumers that those findings may hit
}

// A figure counts a repository's findings of one kind.
type figure struct {
	Label, Anchor string
	Tone          tone
	Count         int
	Groups        []listing.FindingGroup
	Unknown       string   // why a count of zero is no pass
	Causes        []string // of Unknown
	Known         int      // dual writes that the baseline or an exception waives
	Deadline      string
}

// repositoryRows lists the repositories, the worst first.
func (p page) repositoryRows() (rows []repositoryRow) {
	for i, r := range p.Repositories {
		row := repositoryRow{Repository: r, Anchor: fmt.Sprintf("repository-%d", i)}
		groups := where(p.Findings, func(g listing.FindingGroup) bool { return g.Repository == r.Name })
		row.count(groups)
		if due := r.DualWritesDue; due != "" && due < p.Day {
			row.DualWrites.Deadline = "overdue since " + string(due)
		} else if due != "" {
			row.DualWrites.Deadline = "due " + string(due)
		}
		row.Waivers = p.waiverRows(r, groups)
		groups = where(groups, func(g listing.FindingGroup) bool { return !r.Assumed || g.Waiver != "baseline" }) // old breaks hit nobody today
		var hits []string
		for _, g := range groups {
			hits = append(hits, g.Consumers...)
		}
		for j, w := range row.Waivers {
			row.Waivers[j].Anchor = fmt.Sprintf("waiver-%d-%d", i, j)
			if !w.Ended {
				hits = append(hits, w.Consumers...)
			}
		}
		row.Hits = nameList(hits)
		readers := p.brokenSubjectReaders(groups)
		if row.Breaks.Count+row.DualWrites.Count+row.DualWrites.Known > 0 {
			readers = append(readers, p.topicReaders(r.Name)...)
		}
		row.Readers = nameList(where(readers, func(name string) bool { return !slices.Contains(hits, name) }))
		rows = append(rows, row)
	}
	slices.SortStableFunc(rows, func(a, b repositoryRow) int { return slices.Compare(b.rank(), a.rank()) })
	return rows
}

// brokenSubjectReaders returns the services, of any repository, that read a subject with a listed break.
func (p page) brokenSubjectReaders(groups []listing.FindingGroup) (names []string) {
	broken := map[string]bool{}
	for _, g := range where(groups, func(g listing.FindingGroup) bool { return g.Kind == listing.BreakFinding }) {
		for _, f := range g.Listed {
			broken[f.Subject] = true
		}
	}
	for _, c := range p.Consumers {
		if c.Subject != "" && broken[c.Subject] {
			names = append(names, c.Service)
		}
	}
	return names
}

// MayHit labels the readers, or returns "".
func (r repositoryRow) MayHit() string {
	if r.Readers == "" {
		return ""
	}
	return "may hit " + r.Readers
}

// rank puts a failed check first, because that repository can hide anything.
func (r repositoryRow) rank() []int {
	unchecked := 0
	if r.isUnchecked() {
		unchecked = 1
	}
	return []int{unchecked, r.Breaks.Count + r.DualWrites.Count, r.Errors.Count, len(where(r.Waivers, waiverRow.isDue)), r.DualWrites.Known, r.Warnings.Count}
}

// count sorts the open findings and the known dual writes into the row's figures.
func (r *repositoryRow) count(groups []listing.FindingGroup) {
	r.Breaks = figure{Label: "Breaks", Anchor: r.Anchor + "-breaks", Tone: bad}
	r.DualWrites = figure{Label: "Dual writes", Anchor: r.Anchor + "-dual-writes", Tone: bad}
	r.Errors = figure{Label: "Other errors", Anchor: r.Anchor + "-errors", Tone: warn}
	r.Warnings = figure{Label: "Warnings", Anchor: r.Anchor + "-warnings", Tone: mute}
	r.Breaks.Unknown, r.Breaks.Causes = r.coverage("compat")
	r.DualWrites.Unknown, r.DualWrites.Causes = r.coverage("lint")
	if r.Unjudged != "" || r.hasNothingToCheck() {
		r.Errors.Unknown, r.Warnings.Unknown = notChecked, notChecked
	} else if causes := slices.Concat(r.Breaks.Causes, r.DualWrites.Causes, r.Gaps["upstream"]); len(r.Gaps) > 0 || r.DualWrites.Unknown == "partly" {
		r.Errors.Unknown, r.Errors.Causes, r.Warnings.Unknown, r.Warnings.Causes = "partly", causes, "partly", causes
	}
	if len(groups) == 0 { // a report of release 0.5 or earlier has only the sums
		r.Errors.Count, r.Warnings.Count = r.Summary.Error, r.Summary.Warning
		if r.Summary.Error > 0 {
			r.Breaks.Unknown, r.DualWrites.Unknown = "not known", "not known"
		}
	}
	for _, g := range groups {
		f := &r.Errors
		switch {
		case g.Kind == listing.DualWriteFinding && (g.Waiver == "baseline" || g.Waiver == "exception"):
			r.DualWrites.Known, r.DualWrites.Groups = r.DualWrites.Known+g.Count, append(r.DualWrites.Groups, g)
			continue
		case g.Waiver != "":
			continue
		case g.Kind == listing.DualWriteFinding:
			f = &r.DualWrites
		case g.Severity != evctl.Error:
			f = &r.Warnings
		case g.Kind == listing.BreakFinding:
			f = &r.Breaks
		}
		f.Count += g.Count
		f.Groups = append(f.Groups, g)
	}
}

// Counts words the open and the known findings, or returns "".
func (f figure) Counts() string {
	return commaList(strings.TrimSpace(gap(f.Count, "", "")), gap(f.Known, "known", "known"))
}

// Figures returns the figures in the order of their columns.
func (r repositoryRow) Figures() []figure {
	return []figure{r.Breaks, r.DualWrites, r.Errors, r.Warnings}
}

// OpenFigures returns the figures that have findings.
func (r repositoryRow) OpenFigures() []figure {
	return where(r.Figures(), func(f figure) bool { return f.Count+f.Known > 0 })
}

// A nextStep is the most urgent action in a repository. Anchor leads to the details.
type nextStep struct{ Action, Location, Anchor string }

// NextStep returns the zero value if there is nothing to do.
func (r repositoryRow) NextStep() nextStep {
	due := where(r.Waivers, waiverRow.isDue)
	_, lacksEvctl := r.lacksEvctl()
	switch {
	case r.Unjudged != "":
		return nextStep{Action: "Correct the error that stops the check", Anchor: r.Anchor}
	case r.Breaks.Count > 0 && !lacksEvctl:
		return r.Breaks.step("Revert or accept")
	case r.DualWrites.Count > 0:
		return r.DualWrites.step("Use an outbox to fix")
	case r.Breaks.Count > 0: // without a baseline, a break can be years old, and its revert is a new break
		return nextStep{Action: "Revert recent breaks, and run evctl init to record old ones", Anchor: r.Breaks.Anchor}
	case len(due) > 0 && due[0].State == stateOverdue:
		return nextStep{Action: "Decide " + due[0].Name, Anchor: due[0].Anchor}
	case len(due) > 0 && due[0].Renewal != "":
		return nextStep{Action: "Decide the renewal " + due[0].Renewal, Anchor: due[0].Anchor}
	case len(due) > 0:
		return nextStep{Action: "Fix the finding of " + due[0].Name + ", or renew the exception", Anchor: due[0].Anchor}
	case r.Errors.Count > 0:
		return r.Errors.step("Fix")
	case r.DualWrites.Known > 0:
		return r.DualWrites.step("Use an outbox to fix")
	case lacksEvctl:
		return nextStep{Action: "Run evctl init", Anchor: r.Anchor}
	case r.Gate != "" && r.Gate != "on":
		return nextStep{Action: "Make evctl check a required CI job", Anchor: r.Anchor}
	}
	return nextStep{}
}

// step names the figure's most frequent rule, and that rule's first finding.
func (f figure) step(verb string) nextStep {
	if len(f.Groups) == 0 {
		return nextStep{Action: "Run evctl check --all", Anchor: f.Anchor}
	}
	urgent := where(f.Groups, func(g listing.FindingGroup) bool { return g.Waiver == "" || f.Count == 0 })
	g := slices.MaxFunc(urgent, func(a, b listing.FindingGroup) int { return cmp.Compare(a.Count, b.Count) })
	step := nextStep{Action: verb + " " + g.Rule, Anchor: f.Anchor}
	if len(g.Listed) > 0 {
		step.Location = g.Listed[0].Location
	}
	if parts := strings.Split(step.Location, "/"); len(parts) > 3 {
		step.Location = "…/" + strings.Join(parts[len(parts)-2:], "/") // the file and its folder fit the cell
	}
	return step
}

// Headline sums up what is broken now.
func (p page) Headline() string {
	var breaks, dualWrites, known, others, failing int
	for _, r := range p.Overview {
		breaks += r.Breaks.Count
		dualWrites, known = dualWrites+r.DualWrites.Count, known+r.DualWrites.Known
		others += r.Errors.Count
		if r.Breaks.Count+r.DualWrites.Count+r.Errors.Count > 0 {
			failing++
		}
	}
	debt := gap(known, "known dual write", "known dual writes")
	if failing == 0 {
		return commaList("No open errors in what was checked", debt)
	}
	noun := "error"
	if breaks+dualWrites > 0 {
		noun = "other error"
	}
	counts := commaList(gap(breaks, "break", "breaks"), gap(dualWrites, "dual write", "dual writes"), gap(others, noun, noun+"s"))
	if len(p.Overview) > 1 {
		counts += fmt.Sprintf(" in %d of %d repositories", failing, len(p.Overview))
	}
	return commaList(counts, debt)
}

// A notice is a limit of the first screen's figures, with its remedy.
type notice struct {
	Text, Fix string
	Tone      tone
}

// Notices returns what the repositories' setup can hide.
func (p page) Notices() []notice {
	notices := append(p.adoptionNotices(),
		notice{Text: gap(len(p.Unguarded()), "repository has unguarded approvals.", "repositories have unguarded approvals."),
			Fix: "Make the approvers the only code owners of the files that hold approvals.", Tone: warn},
		notice{Text: gap(len(p.Differing), "repository differs from the group's settings.", "repositories differ from the group's settings."),
			Fix: "A looser setting stays in force, and can hide findings.", Tone: warn})
	if p.Group != nil {
		for _, warning := range p.Group.Warnings {
			notices = append(notices, notice{Text: "Warning: " + warning + ".", Tone: warn})
		}
	}
	return where(notices, func(n notice) bool { return n.Text != "" })
}
