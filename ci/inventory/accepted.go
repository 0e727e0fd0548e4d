package inventory

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/waivers"
	matcher "github.com/evctl/evctl/internal/match"
)

// accepted lists the entries of evctl accept.
func (s *source) accepted(ctx context.Context) error {
	breaks, faults, err := waivers.ReadBreaks(s.config)
	if err != nil {
		return err
	}
	for _, f := range faults {
		s.notes = append(s.notes, fmt.Sprintf("%s: %s", f.Position, f.Message))
	}
	err = waivers.AddAuthors(ctx, s.config, breaks)
	for _, b := range breaks {
		s.out.Accepted = append(s.out.Accepted, s.acceptedBreak(b))
	}
	return err
}

func (s *source) acceptedBreak(b waivers.Break) dashboard.AcceptedBreak {
	var rules []string
	for _, r := range b.Records {
		rules = append(rules, r.Rule)
	}
	out := dashboard.AcceptedBreak{
		Repository: s.name, ID: b.ID, State: b.State(), Subjects: b.Subjects(), Rules: distinct(rules), Findings: len(b.Records),
		Reason: b.Reason, Author: b.Author, Owner: b.Owner, Approver: b.Approver, Day: dashboard.Day(b.AcceptedAt),
	}
	if b.Decision == exceptions.Pending {
		calendar, _ := s.calendar() // history reports the error
		out.Waited = new(calendar.BusinessDays(out.Day.Time(), s.Now))
	}
	return out
}

// acceptedIn returns the entries that cover findings of a report.
func acceptedIn(repository string, findings []evctl.Finding) []dashboard.AcceptedBreak {
	var out []dashboard.AcceptedBreak
	for _, f := range findings {
		if f.Accepted == nil {
			continue
		}
		at := slices.IndexFunc(out, func(b dashboard.AcceptedBreak) bool { return b.ID == f.Accepted.ID })
		if at < 0 {
			at = len(out)
			out = append(out, dashboard.AcceptedBreak{Repository: repository, ID: f.Accepted.ID, State: "accepted", Reason: f.Accepted.Reason, Approver: f.Accepted.Approver})
		}
		b := &out[at]
		if b.Approver != "" {
			b.State = "approved"
		}
		b.Subjects, b.Rules = distinct(append(b.Subjects, f.Subject)), distinct(append(b.Rules, f.Rule))
		b.Findings++
	}
	return out
}

// acceptedIDs returns the fingerprints, former ones too, of the findings that are accepted.
func acceptedIDs(findings []evctl.Finding) map[string]bool {
	ids := map[string]bool{}
	for _, f := range findings {
		if f.Accepted != nil {
			for _, id := range matcher.Names(f) {
				ids[id] = true
			}
		}
	}
	return ids
}
