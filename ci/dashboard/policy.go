package dashboard

import (
	"cmp"
	"slices"
	"strings"
)

// A Policy is what a configuration says about the organisation.
type Policy struct {
	Approvers []string `json:"approvers,omitempty"`
	Adopted   Day      `json:"adopted,omitempty"`
	Calendar  string   `json:"calendar,omitempty"` // identifies the business days; empty means Monday to Friday
	// Follow is org.follow: the list from which a repository's check takes these settings.
	Follow string `json:"follow,omitempty"`
	// CalendarText is the group's calendar file, for the repositories that follow the group.
	CalendarText string   `json:"calendarText,omitempty"`
	Warnings     []string `json:"warnings,omitempty"` // of the keys of the group's file that have no effect

	MaxExceptionDays    int  `json:"maxExceptionDays,omitempty"`
	RequireExceptionURL bool `json:"requireExceptionUrl,omitempty"`
}

// A differingRow is a repository that does not keep to the group's settings.
type differingRow struct {
	Name  string
	Lines []string
}

func (d *Dashboard) differing() (rows []differingRow) {
	unapproved := map[string][]string{}
	for _, e := range d.Exceptions {
		if e.Unapproved && e.Closed == "" {
			unapproved[e.Repository] = append(unapproved[e.Repository], e.ID+" waives nothing: "+e.Approver+" is no approver of the group")
		}
	}
	for _, b := range d.Accepted {
		if b.Unapproved {
			unapproved[b.Repository] = append(unapproved[b.Repository], b.ID+" is approved by "+b.Approver+", who is no approver of the group")
		}
	}
	for _, r := range d.Repositories {
		if lines := slices.Concat(r.Differs, unapproved[r.Name]); len(lines) > 0 {
			rows = append(rows, differingRow{r.Name, lines})
		}
	}
	return rows
}

// Alignment returns the step for the repositories that differ, or "".
func (p page) Alignment() string {
	if p.Group == nil || len(p.Differing) == 0 {
		return ""
	}
	return "Give each listed key the group's value in the repository, and have a listed approval decided by the group. The group has: " + p.Group.String() + "."
}

// String words the policy.
func (p *Policy) String() string {
	var parts []string
	if len(p.Approvers) > 0 {
		parts = append(parts, "approvers "+strings.Join(p.Approvers, ", "))
	}
	if p.Adopted != "" {
		parts = append(parts, "adopted on "+string(p.Adopted))
	}
	if p.Calendar != "" {
		parts = append(parts, "its calendar")
	}
	return cmp.Or(strings.Join(parts, "; "), "no approvers and no dates")
}
