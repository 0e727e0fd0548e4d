package dashboard

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/ci/internal/requirement"
	textfmt "github.com/evctl/evctl/internal/text"
)

// A page is what the writers for people show: the dashboard's entries, sorted
// and summed up.
type page struct {
	*Dashboard
	Overview     []repositoryRow
	Exceptions   []exceptionRow
	Flows        []flow
	Subjects     []subjectRow
	Requirements []requirement.Requirement
	Rows         []serviceRow
	Steps        []stepRow
	Goals        []goal
	Days         []Point
	Sources      []sourceRow
	Differing    []differingRow
}

type subjectRow struct {
	Subject
	Tone  tone
	State string // clean, or how many findings
	Read  string // who reads it, with the versions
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
	p := page{
		Dashboard: d, Exceptions: d.exceptionRows(), Requirements: requirement.All(), Rows: d.serviceRows(),
		Steps: d.nextSteps(), Goals: d.goals(), Days: d.trendRows(), Differing: d.differing(),
	}
	unjudged := map[string]bool{}
	for _, r := range d.Repositories {
		row := r.row().withAdoption()
		row.Age, _ = r.Day.To(d.Day)
		p.Sources = append(p.Sources, row)
		unjudged[r.Name] = r.Unjudged != ""
	}
	for _, s := range d.Subjects {
		row := s.row()
		if unjudged[s.Repository] {
			row.State, row.Tone = notChecked, mute
		}
		row.Read = d.readers(s.Name)
		p.Subjects = append(p.Subjects, row)
	}
	p.Flows = p.flows()
	p.Overview = p.repositoryRows()
	return p
}

// WithFindings returns the repositories that have open findings.
func (p page) WithFindings() []repositoryRow {
	return where(p.Overview, func(r repositoryRow) bool { return len(r.OpenFigures()) > 0 })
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

func (s Subject) row() subjectRow {
	r := subjectRow{Subject: s, State: "clean", Tone: good}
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
		if wasChecked(f) {
			looked = append(looked, f.Name)
		} else {
			other = append(other, f.Name)
		}
	}
	row.Looked, row.Other = strings.Join(looked, ", "), strings.Join(other, ", ")
	switch {
	case r.Unjudged != "":
		row.State, row.Tone = notChecked, bad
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
