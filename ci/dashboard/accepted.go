package dashboard

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/words"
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
		switch b.State {
		case "pending":
			row.Tone = warn
		case "denied":
			row.Tone = mute
		}
		rows = append(rows, row)
	}
	slices.SortStableFunc(rows, func(a, b acceptedRow) int { return cmp.Compare(b.Day, a.Day) })
	return rows
}

// AcceptedCount counts the breaks that are in force, and the others.
func (p page) AcceptedCount() string {
	counts := map[string]int{}
	for _, b := range p.Breaks {
		counts[b.State]++
	}
	text := textfmt.Count(counts["accepted"]+counts["approved"], "accepted break", "accepted breaks")
	for _, state := range []string{"pending", "denied"} {
		if counts[state] > 0 {
			text += fmt.Sprintf(", %d %s", counts[state], words.State(state))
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
		cells := []string{r.ID, words.State(r.State), r.Names, strconv.Itoa(r.Findings), or(r.Author, "–"), or(string(r.Day), "–"), strings.Join(strings.Fields(r.Reason), " "), r.Repository}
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
