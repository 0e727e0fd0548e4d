package contracts_test

import (
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/verdict"
)

func TestAnExceptionForASharedIDCoversItsOperations(t *testing.T) {
	filed, err := exceptions.Parse(exceptions.FileName, []byte(`version: 1
exceptions:
  - {id: EX-2026-001, rules: [rfc/key-001], match: {service: shop, operations: [create]}, reason: agreed, owner: me,
     filed_at: 2026-11-01, decision: approved, decided_at: 2026-11-02, approver: "@platform", expires_at: 2027-01-31}
`), func(name string) (string, bool) { return name, true })
	if err != nil {
		t.Fatal(err)
	}
	got := outcomes(judged(t, fstest.MapFS{
		"contract.yaml": contract("shop", "  openapi: api.yaml\n"),
		"api.yaml":      file("{openapi: 3.1.0, paths: {/a: {post: {operationId: create}}, /b: {post: {operationId: create}}, /c: {post: {operationId: refund}}}}"),
	}, contracts.Options{Exceptions: filed, Waivers: exceptions.Run{Now: today, Base: filed, Approvers: []string{"@platform"}}}), "KEY-001")
	for name, want := range map[string]verdict.Outcome{"POST /a": verdict.Waived, "POST /b": verdict.Waived, "refund": verdict.Fail} {
		if got[name].Outcome != want {
			t.Errorf("%s: got %q, want %s", name, got[name].Outcome, want)
		}
	}
}
