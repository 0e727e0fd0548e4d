package lint

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/rules"
)

func TestPanicMakesOnePartUndecided(t *testing.T) {
	t.Setenv("GOTRACEBACK", "none")
	var failed failures
	var j judgement
	failed.run("shop/orders", evctl.Position{File: "orders/a.go"}, func() { panic("planted") })
	failed.run("shop/billing", evctl.Position{File: "billing/a.go"}, func() {
		j.Findings = []evctl.Finding{{Rule: rules.DualWrite.ID}, {Rule: rules.UnusedIgnore.ID}}
	})
	failed.addTo(&j)
	if len(j.Findings) != 2 || j.Findings[0].Rule != rules.DualWrite.ID || len(j.Uncovered) != 1 {
		t.Fatalf("findings %v, places %v", j.Findings, j.Uncovered)
	}
	if f := j.Findings[1]; f.Rule != rules.Undecided.ID || !strings.Contains(f.Message, "shop/orders") {
		t.Errorf("got %s: %s", f.Rule, f.Message)
	}
}
