package dashboard

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	textfmt "github.com/evctl/evctl/internal/text"
)

// A page is what the writers for people show: the dashboard's entries, sorted
// and summed up.
type page struct {
	*Dashboard
	Summary      []tile
	Steps        []stepRow
	Days         []trendRow
	Teams        []teamRow
	Differing    []differingRow
	Tiles        []tile
	Requirements []requirement.Requirement
	Rows         []serviceRow
	Exceptions   []exceptionRow
	Owners       []ownerRow
	Expiry       chart
	Decisions    chart
	Ages         chart
	DebtAge      chart
	DebtOwners   []debtRow
	DebtRules    []debtRow
	Debts        []debtEntry
	DebtMore     int // that Debts leaves out
	Breaks       []acceptedRow
	Conformance  conformance
	Goals        []goal
	Subjects     []subjectRow
	Sources      []sourceRow
	States       []string
	Buckets      []column
	Outcomes     []Outcome
	Lately       []Event // newest first
}

// A tile is a number and one line. Only Markdown has room for the detail.
type tile struct {
	Label, Value, Detail, Href string
	Tone                       tone
}

type subjectRow struct {
	Subject
	Tone   tone
	State  string // clean, or how many findings
	Age    int    // days since the last change
	HasAge bool
	Read   string // who reads it, with the versions
}

// A sourceRow is a repository and what was looked at in it.
type sourceRow struct {
	Repository
	State  string
	Tone   tone
	Looked string // families that were looked at
	Other  string // families that were not
	Age    int    // of its report, in days
}

func newPage(d *Dashboard) page {
	rows := d.exceptionRows()
	p := page{
		Dashboard: d, Exceptions: rows, Owners: byOwner(rows),
		Expiry: expiryChart(rows, d.Day), Decisions: decisionChart(rows), Ages: ageChart(rows),
		DebtAge: d.debtChart(), DebtOwners: d.sumDebt(func(e Debt) string { return or(e.Owner, noOwner) }),
		DebtRules: d.sumDebt(func(e Debt) string { return e.Rule }), Conformance: d.conformance(), Goals: d.goals(),
		States: d.states(), Buckets: ageColumns(), Outcomes: shownOutcomes(),
		Requirements: requirement.All(), Rows: d.serviceRows(), Breaks: d.acceptedRows(),
	}
	unjudged := map[string]bool{}
	for _, r := range d.Repositories {
		row := r.row().withAdoption()
		row.Age, _ = r.Day.To(d.Day)
		p.Sources = append(p.Sources, row)
		unjudged[r.Name] = r.Unjudged != ""
	}
	for _, s := range d.Subjects {
		row := s.row(d.Day)
		if unjudged[s.Repository] {
			row.State, row.Tone = "not checked", mute
		}
		row.Read = d.readers(s.Name)
		p.Subjects = append(p.Subjects, row)
	}
	p.Lately = d.lately()
	p.Debts, p.DebtMore = d.oldestDebt()
	p.Steps, p.Days, p.Teams, p.Differing = d.nextSteps(), d.trendRows(), p.teams(), d.differing()
	p.Tiles, p.Summary = p.tiles(), p.summary()
	return p
}

// readers names who reads a subject, with the versions. Repositories that know
// one consumer tell of it once.
func (d *Dashboard) readers(subject string) string {
	var names []string
	for _, c := range d.Consumers {
		if c.Subject != subject {
			continue
		}
		name := strings.TrimSpace(c.Service + " " + strings.Trim(fmt.Sprint(c.Versions), "[]"))
		if c.Replays {
			name += " (replays)"
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}

func (s Subject) row(day Day) subjectRow {
	r := subjectRow{Subject: s, State: "clean", Tone: good}
	r.Age, r.HasAge = s.Changed.To(day)
	var parts []string
	if s.Errors > 0 {
		parts, r.Tone = append(parts, textfmt.Count(s.Errors, "error", "errors")), bad
	}
	if s.Warnings > 0 {
		parts = append(parts, textfmt.Count(s.Warnings, "warning", "warnings"))
	}
	if s.Looser != "" {
		parts = append(parts, "under looser settings")
	}
	if len(parts) > 0 && r.Tone == good {
		r.Tone = warn
	}
	if len(parts) > 0 {
		r.State = strings.Join(parts, ", ")
	}
	return r
}

func (r Repository) row() sourceRow {
	row := sourceRow{Repository: r, State: "no findings", Tone: good}
	var looked, other []string
	for _, f := range r.Families {
		if f.State == report.LookedAt || f.State == report.Cached {
			looked = append(looked, f.Name)
		} else {
			other = append(other, f.Name)
		}
	}
	row.Looked, row.Other = strings.Join(looked, ", "), strings.Join(other, ", ")
	switch {
	case r.Unjudged != "":
		row.State, row.Tone = "not checked", bad
	case r.Summary.Error > 0:
		row.State, row.Tone = textfmt.Count(r.Summary.Error, "error", "errors"), bad
		if r.Summary.Warning > 0 {
			row.State += ", " + textfmt.Count(r.Summary.Warning, "warning", "warnings")
		}
	case r.Summary.Warning > 0:
		row.State, row.Tone = textfmt.Count(r.Summary.Warning, "warning", "warnings"), warn
	case r.Summary.Known+r.Summary.Excepted > 0: // what is waived has not passed
		row.State, row.Tone = "no new findings", warn
	case r.Summary.Accepted+r.Summary.Ignored > 0:
		row.State = "no open findings"
	}
	return row
}

// tiles sum up the exceptions, the known debt and the repositories.
func (p *page) tiles() []tile {
	counts := map[string]int{}
	var next exceptionRow
	for _, r := range p.Exceptions {
		counts[r.State]++
		if r.HasLeft && r.Left >= 0 && (next.Expires == "" || r.Expires < next.Expires) {
			next = r
		}
	}
	ahead := "no upcoming expiry"
	if next.Expires != "" {
		ahead = "next: " + next.ID + " of " + next.Repository + ", " + left(next.Left)
	}
	return []tile{
		{"Expired exceptions", strconv.Itoa(counts[stateExpired]), "these waive nothing", "#exceptions", badIf(counts[stateExpired], bad)},
		{"Exceptions expiring in " + strconv.Itoa(exceptions.WarningDays) + " days", strconv.Itoa(counts[stateSoon]), ahead, "#exceptions", badIf(counts[stateSoon], warn)},
		p.waitingTile(),
		{"Open exceptions", strconv.Itoa(p.openExceptions()), "of " + strconv.Itoa(len(p.Exceptions)) + " filed in total", "#exceptions", note},
		{"Findings in known debt", strconv.Itoa(len(p.Debt)), oldest(p.DebtOwners), "#debt", badIf(len(p.Debt), note)},
		p.judgedTile(),
	}
}

func (p *page) judgedTile() tile {
	var failed, empty int
	for _, r := range p.Sources {
		if r.Unjudged != "" {
			failed++
		} else if r.hasNothingToCheck() {
			empty++
		}
	}
	detail := commaList(gap(failed, "could not be checked", "could not be checked"), gap(empty, "has nothing to check", "have nothing to check"))
	return tile{"Repositories checked", strconv.Itoa(len(p.Sources) - failed - empty), or(detail, "all of them"), "#repositories", badIf(failed, bad)}
}

func overdue(n int) string {
	if n == 0 {
		return "none overdue"
	}
	return strconv.Itoa(n) + " overdue"
}

func oldest(rows []debtRow) string {
	days := 0
	for _, r := range rows {
		days = max(days, r.Oldest)
	}
	if days == 0 {
		return "no known findings"
	}
	return "the oldest is " + textfmt.Count(days, "day", "days") + " old"
}

// left words the days until a last day.
func left(days int) string {
	switch {
	case days < 0:
		return textfmt.Count(-days, "day", "days") + " ago"
	case days == 0:
		return "today"
	case days == 1:
		return "tomorrow"
	}
	return "in " + strconv.Itoa(days) + " days"
}

// short abbreviates an object name as people do.
func short(commit string) string { return commit[:min(7, len(commit))] }
