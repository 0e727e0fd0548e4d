package dashboard

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/output/escape"
	textfmt "github.com/evctl/evctl/internal/text"
)

// An AcceptedBreak is one entry of evctl accept. It is neither debt nor an exception.
// A report of evctl check tells neither its author nor its day.
type AcceptedBreak struct {
	Repository string   `json:"repository"`
	ID         string   `json:"id"`
	State      string   `json:"state"` // accepted; with approvers: pending, approved, denied
	Subjects   []string `json:"subjects,omitempty"`
	Rules      []string `json:"rules,omitempty"`
	Findings   int      `json:"findings"`
	Reason     string   `json:"reason"`
	Author     string   `json:"author,omitempty"`     // of the commit that added the entry
	Unapproved bool     `json:"unapproved,omitempty"` // the approver is none of the group's
	Approver   string   `json:"approver,omitempty"`
	Day        Day      `json:"day,omitempty"`
	Owner      string   `json:"owner,omitempty"`    // who asks for the decision
	Waited     *int     `json:"waited,omitempty"`   // business days, while the entry is pending
	Branches   []string `json:"branches,omitempty"` // the unmerged branches on which the request waits
}

// maxSubjects limits a cell: the break of a shared file names every importer.
const maxSubjects = 5

type acceptedRow struct {
	AcceptedBreak
	Tone  tone
	Names string // of the subjects
}

// acceptedRows lists the accepted breaks, the newest first.
func (d *Dashboard) acceptedRows() []acceptedRow {
	var rows []acceptedRow
	for _, b := range d.Accepted {
		row := acceptedRow{b, note, strings.Join(b.Subjects[:min(len(b.Subjects), maxSubjects)], ", ")}
		if more := len(b.Subjects) - maxSubjects; more > 0 {
			row.Names += fmt.Sprintf(" and %d more", more)
		}
		isLate := b.Waited != nil && *b.Waited > DecisionLimit
		switch {
		case b.State == "pending" && isLate:
			row.State, row.Tone = stateOverdue, bad
		case b.State == "pending":
			row.State, row.Tone = stateWaiting, warn
		case b.State == stateDenied:
			row.Tone = mute
		}
		rows = append(rows, row)
	}
	slices.SortStableFunc(rows, func(a, b acceptedRow) int { return cmp.Compare(b.Day, a.Day) })
	return rows
}

// Origin names the repository and, for a request that is not merged, its branches.
func (r acceptedRow) Origin() string { return origin(r.Repository, r.Branches) }

// Wait says how long a request has waited. It is "" for other entries, and if the report does not tell.
func (r acceptedRow) Wait() string {
	if r.Waited == nil {
		return ""
	}
	return textfmt.Count(*r.Waited, "business day", "business days")
}

// AcceptedCount counts the breaks that are in force, and the others.
func (p page) AcceptedCount() string {
	counts := map[string]int{}
	for _, b := range p.Breaks {
		counts[b.State]++
	}
	text := textfmt.Count(counts["accepted"]+counts["approved"], "accepted break", "accepted breaks")
	for _, state := range []string{stateWaiting, stateOverdue, stateDenied} {
		if counts[state] > 0 {
			text += fmt.Sprintf(", %d %s", counts[state], state)
		}
	}
	return text
}

func (b *markdown) accepted(p *page) {
	if len(p.Breaks) == 0 {
		return
	}
	b.line("\n## Accepted breaks\n\n%s. An accepted break is intended, and is not debt.\n", p.AcceptedCount())
	b.table([]string{"entry", "state", "subjects", "findings", "author", "date", "reason", "repository"}, len(p.Breaks), func(i int) []string {
		r := p.Breaks[i]
		cells := []string{r.ID, r.State, r.Names, strconv.Itoa(r.Findings), or(r.Author, "–"), or(commaList(string(r.Day), r.Wait()), "–"), strings.Join(strings.Fields(r.Reason), " "), r.Origin()}
		for i, cell := range cells {
			cells[i] = escape.Markdown(cell)
		}
		return cells
	})
}

func (m *metrics) accepted(d *Dashboard) {
	if len(d.Accepted) == 0 {
		return
	}
	counts := map[[2]string]int{}
	for _, b := range d.Accepted {
		counts[[2]string{b.Repository, b.State}]++
	}
	m.family("evctl_accepted_breaks", "Entries of evctl accept by repository and state.")
	for _, b := range d.Accepted {
		m.sample(float64(counts[[2]string{b.Repository, b.State}]), "repository", b.Repository, "state", b.State)
	}
}
