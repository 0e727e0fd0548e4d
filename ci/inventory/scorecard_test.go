package inventory

import (
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/contracts/standard"
)

func TestScorecard(t *testing.T) {
	s := repositoryWithAll(t)
	s.Git("r", "remote", "set-url", "origin", "https://user:secret@github.com/acme/orders.git")
	s.Commit("r", "openapi.yaml", openapi+"    put: {operationId: replace, responses: {\"200\": {description: done}}}\n",
		"evctl.yaml", strings.Replace(settings, "[contract.yaml]", "[contract.yaml, b/contract.yaml]", 1), "b/contract.yaml", "apiVersion: evctl/v1\nkind: Service\nspec: 3\n")
	d, err := Gather(t.Context(), []string{"r"}, options(s))
	if err != nil || len(d.Services) != 2 || d.Services[0].Name != "b/contract.yaml" {
		t.Fatalf("got %+v, %v; want a row for the unreadable contract", d.Services, err)
	}
	card := d.Services[1].Card
	if o := card.Operations; len(o) != 2 || o[0] != (dashboard.Operation{Name: "pay", State: standard.Fails, Money: true}) || !o[1].Unclassified {
		t.Errorf("got %+v, want pay to fail and replace unclassified", o)
	}
	f := card.Findings[slices.IndexFunc(card.Findings, func(f dashboard.Finding) bool { return f.Clause == "KEY-001" })]
	if want := "https://github.com/acme/orders/blob/" + d.Repositories[0].Commit + "/openapi.yaml#L5"; f.URL != want || f.Requirement != 1 || !strings.Contains(f.Fix, "Idempotency-Key") {
		t.Errorf("got %+v, want a fix and %s", f, want)
	}
}

func TestFixOfClause(t *testing.T) {
	s := source{fixes: map[string]string{}}
	for rule, want := range map[string]string{"rfc/rty-008": "Pass the context on", "rfc/key-005": "Declare the Retry-After header", "rfc/rec-004": "evctl explain"} {
		if got := s.fix(rule); !strings.Contains(got, want) || strings.Contains(got, "|") {
			t.Errorf("%s: got %q, want %q and no table", rule, got, want)
		}
	}
}
