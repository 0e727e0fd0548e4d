package dashboard

import (
	"cmp"
	"slices"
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

type acceptedRow struct {
	AcceptedBreak
	Tone tone
}

// acceptedRows lists the accepted breaks, the newest first.
func (d *Dashboard) acceptedRows() []acceptedRow {
	var rows []acceptedRow
	for _, b := range d.Accepted {
		row := acceptedRow{AcceptedBreak: b, Tone: note}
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
