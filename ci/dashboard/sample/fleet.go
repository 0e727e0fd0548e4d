// Package sample is internal to evctl: it generates dashboards of any size for tests and
// benchmarks. Call [Fleet].
package sample

import (
	"fmt"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/adoption"
	"github.com/evctl/evctl/ci/internal/listing"
	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/internal/consumergroups"
)

// Fleet makes up a dashboard of some services, each in a repository of its own.
func Fleet(services, exceptions int) dashboard.Dashboard {
	const day = dashboard.Day("2026-11-30")
	at := func(days int) dashboard.Day { return dashboard.DayOf(day.Time().AddDate(0, 0, days)) }
	owner := func(i int) string {
		return "@team-" + strings.Split("orders ledger billing risk search partners mobile", " ")[i%7]
	}
	outcomes := []dashboard.Outcome{dashboard.Pass, dashboard.Waived, dashboard.Warn, dashboard.Inconclusive, dashboard.Fail, dashboard.Broken, dashboard.NotApplicable, dashboard.NotConfigured}
	var d dashboard.Dashboard
	for i := range services {
		name := fmt.Sprintf("acme/service-%02d", i)
		d.Repositories = append(d.Repositories, dashboard.Repository{Name: name, Owner: owner(i), Gate: "on", Commit: strings.Repeat(fmt.Sprintf("%02x", i), 20),
			Families: []report.Family{{Name: "compat", State: report.LookedAt, Counts: map[string]int{"schemas": 3}}, {Name: "rfc", State: report.LookedAt}, {Name: "lint", State: report.NotConfigured}},
			Summary:  report.Summary{Error: 1 + i%3}})
		d.Findings = append(d.Findings, listing.FindingGroup{Repository: name, Rule: "compat/field-removed", Kind: listing.BreakFinding,
			Severity: evctl.Error, Count: 1 + i%3, Consumers: []string{"billing"}, Fix: "Restore the field.",
			Listed: []listing.Finding{{Message: "currency was removed", Location: "schemas/paid.json:4:3"}}})
		s := dashboard.Service{Repository: name, Name: fmt.Sprintf("service-%02d", i), Owner: owner(i), Money: &dashboard.Coverage{Total: 1}, Mutating: &dashboard.Coverage{Total: 2, Due: "2027-09-30"}}
		for c := range 24 {
			state := outcomes[(i*7+c*c)%len(outcomes)]
			if (i+c)%3 > 0 {
				state = dashboard.Pass
			}
			s.Verdicts = append(s.Verdicts, dashboard.Verdict{Clause: fmt.Sprintf("KEY-%03d", c+1), Outcome: state, Why: "contract.yaml:14:3"})
		}
		s.Card = card(i)
		s.Publishes = []string{fmt.Sprintf("service-%02d.events", i)}
		s.Consumes = []string{fmt.Sprintf("service-%02d.events", (i/3*3+3)%(services+1))}
		d.Services = append(d.Services, s)
		d.Measures = append(d.Measures,
			dashboard.Measure{Repository: name, Service: s.Name, Name: dashboard.Duplicates, Value: float64(i % 2)}, dashboard.Measure{Repository: name, Service: s.Name, Name: dashboard.Operations, Value: 1_250_000},
			dashboard.Measure{Repository: name, Service: s.Name, Name: dashboard.Unknown, Value: 3}, dashboard.Measure{Repository: name, Service: s.Name, Name: dashboard.RetryRatio, Edge: s.Name + " → psp", Value: 0.02 + float64(i%10)/100})
		for j := range 3 {
			d.Subjects = append(d.Subjects, dashboard.Subject{Repository: name, Name: fmt.Sprintf("service_%02d.event_%d", i, j), Format: "json", Owner: owner(i),
				Mode: "FULL_ALL", Versions: 1 + (i+j)%6, Changed: at(-i * 3), Warnings: (i + j) % 2})
			for k := range 2 + (i+j)%3 {
				d.Consumers = append(d.Consumers, dashboard.Consumer{Repository: fmt.Sprintf("acme/service-%02d", (i+k+1)%services), Service: fmt.Sprintf("service-%02d", (i+k+1)%services),
					Subject: fmt.Sprintf("service_%02d.event_%d", i, j), Versions: []int{1}, Reads: []string{"/id"}, Replays: k == 1})
			}
			d.Debt = append(d.Debt, dashboard.Debt{Repository: name, ID: fmt.Sprintf("%012x", i*3+j), Rule: "compat/field-type-changed",
				Subject: fmt.Sprintf("service_%02d.event_%d", i, j), Path: "/properties/note", Owner: owner(i), Since: at(-i * 9)})
		}
	}
	for i := range exceptions {
		took := i % 8
		e := dashboard.Exception{Repository: fmt.Sprintf("acme/service-%02d", i%services), ID: fmt.Sprintf("EX-2026-%03d", i+1), Rules: []string{"rfc/key-014"},
			Covers: fmt.Sprintf("service-%02d createOrder", i%services), Reason: "A partner sends keys of its own until its migration in spring, see PAY-812",
			Owner: owner(i), Approver: "@platform", Decision: "approved", Filed: at(-20 - i%200), Decided: at(-15 - i%200), Expires: at(i%240 - 10), Took: &took, Findings: i % 4}
		if e.Expires < day {
			e.Findings, e.Unwaived = 0, e.Findings
		}
		if i%5 == 0 {
			e.Rules, e.Waives.Subject, e.Waives.Consumers = []string{"compat/field-removed"}, "order.paid", []string{"billing", "search"}
			e.Waives.File, e.Waives.Finding = "schemas/events/order.paid/2.json", `required property "currency" was removed`
		}
		switch i % 9 {
		case 3:
			e.Decision, e.Decided, e.Expires, e.Approver, e.Findings = "pending", "", "", "", 0
			e.Filed, e.Branches = at(-took), []string{"exception/partner-keys"}
		case 5:
			e.Decision, e.Expires, e.Findings = "denied", "", 0
		case 7:
			e.Closed, e.Findings = at(-3), 0
		}
		d.Exceptions = append(d.Exceptions, e)
		d.Events = append(d.Events, dashboard.Event{Repository: e.Repository, Exception: e.ID, Step: "filed", Day: e.Filed, By: "Jo Doe", Commit: strings.Repeat("ab", 20)})
	}
	d.Group, d.Repositories[0].Differs = &dashboard.Policy{Approvers: []string{"@platform"}, Adopted: "2026-07-01"}, []string{"org.approvers also lists @lead", "org.adopted is 2026-11-02"}
	d.Repositories[0].CodeOwners = map[string][]string{"evctl.exceptions.yaml": {}}
	d.Repositories[services-1].Adoption = adoption.None
	d.ConsumerGroups = consumergroups.List{Day: string(day), Groups: []consumergroups.Group{{Name: "audit-export", Topics: []string{"service-00.events"}, Day: string(day)}}}
	for week := range 10 {
		d.Trend = append(d.Trend, dashboard.Point{Day: at(7 * (week - 10)), Services: services, Operations: 2 * services, Comply: services * week / 10, Fail: services / 2})
	}
	return dashboard.Join("evctl v0.1.0", day, d)
}

// card makes up the scorecard of the nth service. Each has a requirement that is not known.
func card(n int) dashboard.Card {
	states := []standard.State{standard.Holds, standard.NotKnown, standard.Holds, standard.Fails, standard.NotApplicable}
	card, overall := dashboard.Card{Requirements: dashboard.UnknownRequirements()}, standard.NotKnown
	for i, of := range requirement.All() {
		r := &card.Requirements[i]
		if i > 0 {
			r.State = states[(n*i+n/5)%len(states)]
		}
		switch r.State {
		case standard.Holds:
			r.Basis = "read"
		case standard.Fails:
			r.Waived, overall = n%4 == 3, standard.Fails
			fallthrough
		case standard.NotKnown:
			card.Findings = append(card.Findings, dashboard.Finding{Requirement: of.Number, State: r.State, Clause: of.Rules[0],
				Message: "pay: the setting is missing", Location: "contract.yaml:14:3", Fix: "Add the setting."})
			if r.State == standard.NotKnown {
				card.Findings[len(card.Findings)-1].Cause = []dashboard.Cause{dashboard.NotActed, dashboard.NotActed, dashboard.Unreadable}[(n+i)%3]
			}
		}
	}
	card.Operations = []dashboard.Operation{{Name: "pay", State: overall, Money: true}, {Name: "note", State: overall, Unclassified: n%2 == 1}}
	return card
}
