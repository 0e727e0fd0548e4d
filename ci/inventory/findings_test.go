package inventory

import (
	"slices"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/listing"
)

func TestAssumedLocation(t *testing.T) {
	s := source{assumed: []string{"contract.yaml"}}
	s.report.Findings = []evctl.Finding{{Rule: "compat/field-type-changed", Severity: evctl.Error, Position: evctl.Position{File: "contract.yaml", Line: 6}}}
	if g := s.findingGroups()[0]; g.Listed[0].Location != "contract.yaml (assumed)" {
		t.Errorf("got %+v", g)
	}
}

func TestGroupHasOnlyASharedRemedy(t *testing.T) {
	const pointer = "See evctl explain lint/commit-before-effect."
	for _, c := range []struct {
		remedies []string
		want     string
	}{
		{remedies: []string{"acknowledge later", "acknowledge later"}, want: "Fix: acknowledge later. " + pointer},
		{remedies: []string{"acknowledge later", "wait", "acknowledge later"}, want: pointer},
		{remedies: []string{""}, want: pointer},
	} {
		var s source
		for _, remedy := range c.remedies {
			s.report.Findings = append(s.report.Findings, evctl.Finding{Rule: "lint/commit-before-effect", Severity: evctl.Error, Remedy: remedy})
		}
		if got := s.findingGroups()[0].Fix; got != c.want {
			t.Errorf("%q: got %q, want %q", c.remedies, got, c.want)
		}
	}
}

func TestFindingGroups(t *testing.T) {
	open := evctl.Finding{Rule: "lint/dual-write", Severity: evctl.Error, Position: evctl.Position{File: "pay.go", Line: 4, Column: 2}}
	waived := open
	waived.Exception = &evctl.ExceptionState{ID: "EX-1", Waives: true}
	s := source{name: "orders"}
	s.report.Findings = append(slices.Repeat([]evctl.Finding{open}, 10_000), waived, evctl.Finding{Rule: "lint/not-analysed", Severity: evctl.Info})

	groups := s.findingGroups()
	if len(groups) != 2 || groups[1].WaivedBy != "EX-1" {
		t.Fatalf("got %+v, want an open and a waived group", groups)
	}
	if g := groups[0]; g.Kind != listing.DualWriteFinding || g.Count != 10_000 || len(g.Listed) != maxListed || g.Listed[0].Location != "pay.go:4:2" {
		t.Errorf("got %+v", g)
	}

	expired := dashboard.Exception{Repository: "orders", ID: "EX-1", Expires: "2026-06-30", Findings: 1}
	endWaivers(&dashboard.Dashboard{Day: "2026-07-01", Findings: groups, Exceptions: []dashboard.Exception{expired}})
	if groups[1].Waiver != "" {
		t.Errorf("an expired exception waives %+v", groups[1])
	}
}

func TestDualWritesDue(t *testing.T) {
	var s source
	s.report.Findings = []evctl.Finding{
		{Rule: "rfc/key-001", Due: "2027-01-31"},
		{Rule: "lint/dual-write", Due: "2027-09-30"},
		{Rule: "lint/dual-write", Overdue: "2026-12-31", Exception: &evctl.ExceptionState{Waives: true, Expires: "2027-05-01"}},
	}
	if got := s.dualWritesDue(); got != "2027-05-01" {
		t.Errorf("got %s, want the exception's last day", got)
	}
}
