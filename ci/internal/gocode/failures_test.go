package gocode

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/ci/internal/renames"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/lint"
	lintrules "github.com/evctl/evctl/lint/rules"
)

func TestPanicIsNamedAndLeavesTheCheckIncomplete(t *testing.T) {
	out := &check.Result{
		Input:    &check.Input{Scope: check.Scope{All: true}},
		Families: check.Families{"lint": {State: report.LookedAt}, "rfc": {State: report.LookedAt}, "compat": {State: report.LookedAt}},
		Renames:  &renames.Tracer{},
	}
	linter{out: out}.noteFailures(&analysis{places: []lint.Place{{Kind: lint.HeldBack}, {Kind: lint.Failed, Text: "shop/orders failed"}}})
	if len(out.Notes) != 1 || !strings.Contains(out.Notes[0], "shop/orders") {
		t.Errorf("got the notes %q", out.Notes)
	}
	for rule, want := range map[string]bool{"lint/dual-write": false, "rfc/obx-001": false, "compat/field-removed": true} {
		if got := out.IsComplete(rule); got != want {
			t.Errorf("IsComplete(%s) = %t", rule, got)
		}
	}
}

func TestPanicOfARuleConcernsAChangeInAnyPackage(t *testing.T) {
	a := &analysis{changed: []string{"orders/a.go"}, affected: []string{"orders"}}
	failure := evctl.Finding{Rule: lintrules.Undecided.ID, Path: string(lint.Failed), Position: evctl.Position{File: "go.mod"}}
	failure.Severity = evctl.Warning
	a.findings = []evctl.Finding{failure}
	l := linter{
		Input: &check.Input{Change: &change.Change{Paths: map[string]bool{"orders/a.go": true}}, Policy: &policy.Policy{Config: config.Default()}},
		out:   &check.Result{Introduced: map[string]bool{}},
	}
	if found := l.coverCode(a); len(found) != 1 || !l.out.Introduced[failure.ID()] {
		t.Errorf("found %v, introduced %v", found, l.out.Introduced)
	}
}
