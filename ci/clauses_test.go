package ci

import (
	"slices"
	"testing"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts/verdict"
)

// These clauses fail on what other families find.
func TestConformanceAsksOtherFamilies(t *testing.T) {
	const contract = `apiVersion: evctl/v1
kind: Service
metadata: {name: shop, owner: "@shop"}
spec:
  publishes: [{topic: orders, events: [order.paid], samples: [paid.ndjson]}]
`
	for _, c := range []struct {
		clause, view string
		files        []string
	}{
		{"ENV-002", "", []string{"evctl.yaml", "version: 1\n"}},
		{"REG-001", "compat/required-field-removed", []string{
			"evctl.yaml", "version: 1\nregistry: {dir: schemas, name: events}\n",
			"schemas/events/order.paid/1.json", `{"type": "object", "required": ["id"], "properties": {"id": {"type": "string"}}}`,
			"schemas/events/order.paid/2.json", `{"type": "object"}`,
		}},
	} {
		t.Run(c.clause, func(t *testing.T) {
			r := newRepo(t).commit(append(c.files, "contract.yaml", contract, "paid.ndjson", `{"event_type": "order.paid"}`+"\n")...)
			cfg, err := config.Load(r.root, "")
			if err != nil {
				t.Fatal(err)
			}
			result, err := Conformance(t.Context(), cfg, nil, false, time.Now())
			if err != nil {
				t.Fatal(err)
			}
			verdicts := slices.DeleteFunc(result.Services[0].Verdicts, func(v verdict.Verdict) bool { return v.Clause != c.clause })
			if !slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool { return v.Outcome == verdict.Fail && v.Views == c.view }) {
				t.Errorf("no failure as %q among %+v", c.view, verdicts)
			}
		})
	}
}
