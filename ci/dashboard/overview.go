package dashboard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/listing"
	"github.com/evctl/evctl/ci/report"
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

// A figure counts a repository's open findings of one kind.
type figure struct {
	Label, Anchor string
	Tone          tone
	Count         int
	Groups        []listing.FindingGroup
	Unknown       string // why a count of zero is no pass
}

// repositoryRows lists the repositories, the worst first.
func (p page) repositoryRows() (rows []repositoryRow) {
	for i, r := range p.Repositories {
		row := repositoryRow{Repository: r, Anchor: fmt.Sprintf("repository-%d", i)}
		groups := where(p.Findings, func(g listing.FindingGroup) bool { return g.Repository == r.Name })
		row.count(groups)
		row.Waivers = p.waiverRows(r, groups)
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
		if row.Breaks.Count+row.DualWrites.Count > 0 {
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
	return []int{unchecked, r.Breaks.Count + r.DualWrites.Count, r.Errors.Count, len(where(r.Waivers, waiverRow.isDue)), r.Warnings.Count}
}

// count sorts the open findings into the row's figures.
func (r *repositoryRow) count(groups []listing.FindingGroup) {
	r.Breaks = figure{Label: "Breaks", Anchor: r.Anchor + "-breaks", Tone: bad, Unknown: r.whyUnknown("compat")}
	r.DualWrites = figure{Label: "Dual writes", Anchor: r.Anchor + "-dual-writes", Tone: bad, Unknown: r.whyUnknown("lint")}
	r.Errors = figure{Label: "Other errors", Anchor: r.Anchor + "-errors", Tone: warn}
	r.Warnings = figure{Label: "Warnings", Anchor: r.Anchor + "-warnings", Tone: mute}
	if r.Unjudged != "" {
		r.Errors.Unknown, r.Warnings.Unknown = notChecked, notChecked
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

const notChecked = "not checked"

// whyUnknown returns "" if a family of rules was checked.
func (r Repository) whyUnknown(family string) string {
	if r.Unjudged == "" && slices.ContainsFunc(r.Families, func(f report.Family) bool { return f.Name == family && wasChecked(f) }) {
		return ""
	}
	return notChecked
}

func wasChecked(f report.Family) bool { return f.State == report.LookedAt || f.State == report.Cached }

// Figures returns the figures in the order of their columns.
func (r repositoryRow) Figures() []figure {
	return []figure{r.Breaks, r.DualWrites, r.Errors, r.Warnings}
}

// OpenFigures returns the figures that have findings.
func (r repositoryRow) OpenFigures() []figure {
	return where(r.Figures(), func(f figure) bool { return f.Count > 0 })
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
	case len(due) > 0:
		return nextStep{Action: "Fix the finding of " + due[0].Name + ", or renew the exception", Anchor: due[0].Anchor}
	case r.Errors.Count > 0:
		return r.Errors.step("Fix")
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
	g := slices.MaxFunc(f.Groups, func(a, b listing.FindingGroup) int { return cmp.Compare(a.Count, b.Count) })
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
	var breaks, dualWrites, others, failing int
	for _, r := range p.Overview {
		breaks += r.Breaks.Count
		dualWrites += r.DualWrites.Count
		others += r.Errors.Count
		if r.Breaks.Count+r.DualWrites.Count+r.Errors.Count > 0 {
			failing++
		}
	}
	if failing == 0 {
		return "No open errors in what was checked"
	}
	noun := "error"
	if breaks+dualWrites > 0 {
		noun = "other error"
	}
	counts := commaList(gap(breaks, "break", "breaks"), gap(dualWrites, "dual write", "dual writes"), gap(others, noun, noun+"s"))
	if len(p.Overview) == 1 {
		return counts
	}
	return fmt.Sprintf("%s in %d of %d repositories", counts, failing, len(p.Overview))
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
