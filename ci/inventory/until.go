package inventory

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/evidence"
)

// dateCard gives each requirement and operation that holds the last day of the evidence that it needs.
func dateCard(card *dashboard.Card, verdicts []verdict.Verdict) {
	isOperation := map[string]bool{}
	for _, o := range card.Operations {
		isOperation[o.Name] = true
	}
	all, byOperation := requirement.All(), map[string]dashboard.Day{} // "" stands for the service
	for _, v := range verdicts {
		i := slices.IndexFunc(all, func(r requirement.Requirement) bool { return slices.Contains(r.Rules, v.Clause) })
		if v.Until == "" || i < 0 {
			continue
		}
		if r := &card.Requirements[i]; r.State == standard.Holds {
			r.Until = earlier(r.Until, dashboard.Day(v.Until))
		}
		if !isOperation[v.Item] {
			v.Item = ""
		}
		byOperation[v.Item] = earlier(byOperation[v.Item], dashboard.Day(v.Until))
	}
	for i, o := range card.Operations {
		if o.State == standard.Holds {
			card.Operations[i].Until = earlier(byOperation[o.Name], byOperation[""])
		}
	}
}

// dateProofs gives last days to a report of release 0.2, which has none: its tests ran on its day at the latest.
func dateProofs(d *dashboard.Dashboard) {
	until := dashboard.DayOf(d.Day.Time().Add(evidence.DefaultAge))
	for _, s := range d.Services {
		for i, v := range s.Verdicts {
			if v.Outcome == dashboard.Pass && requirement.Proof(v.Clause) != "" {
				s.Verdicts[i].Until = until
			}
		}
		for i, r := range s.Requirements {
			if !r.Proven {
				continue
			}
			s.Requirements[i].Until = until
			for j, o := range s.Operations {
				if o.State == standard.Holds {
					s.Operations[j].Until = until
				}
			}
		}
	}
}

// lastDays returns all last days of a service's passes.
func lastDays(s dashboard.Service) (days []dashboard.Day) {
	for _, v := range s.Verdicts {
		days = append(days, v.Until)
	}
	for _, r := range s.Requirements {
		days = append(days, r.Until)
	}
	for _, o := range s.Operations {
		days = append(days, o.Until)
	}
	return days
}

// earlier returns the earlier of two last days; no day means no end.
func earlier(a, b dashboard.Day) dashboard.Day { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// endWaivers takes its waivers from each exception that is unapproved, or has expired since its report was stored.
func endWaivers(d *dashboard.Dashboard) {
	for i, e := range d.Exceptions {
		if expired := e.Expires != "" && e.Expires < d.Day; e.Findings == 0 || !e.Unapproved && !expired {
			continue
		}
		for j := range d.Services {
			if d.Services[j].Repository == e.Repository {
				unwaive(&d.Services[j], e)
			}
		}
		for j, g := range d.Findings {
			if g.Repository == e.Repository && g.WaivedBy == e.ID {
				d.Findings[j].Waiver, d.Findings[j].WaivedBy = "", ""
			}
		}
		d.Exceptions[i].Unwaived += e.Findings
		d.Exceptions[i].Findings = 0
	}
}

// unwaive makes failures of the verdicts that an exception may have waived. A finding of lint can stand for any clause.
func unwaive(s *dashboard.Service, e dashboard.Exception) {
	for i, v := range s.Verdicts {
		covered := slices.Contains(strings.Fields(v.WaivedBy), e.ID) || v.WaivedBy == "" && slices.ContainsFunc(e.Rules, func(rule string) bool {
			return rule == "rfc/"+strings.ToLower(v.Clause) || strings.HasPrefix(rule, "lint/")
		})
		if v.Outcome != dashboard.Waived || !covered {
			continue
		}
		s.Verdicts[i].Outcome, s.Verdicts[i].WaivedBy = dashboard.Fail, ""
		if n := requirement.NumberOf(v.Clause); n > 0 && n <= len(s.Requirements) {
			s.Requirements[n-1] = dashboard.Requirement{Number: n, State: standard.Fails}
		}
		for _, f := range s.Findings { // a missing key fails further requirements
			if n := f.Requirement; f.Clause == v.Clause && f.State == standard.Fails && n > 0 && n <= len(s.Requirements) {
				s.Requirements[n-1].Waived = false
			}
		}
	}
}
