package contracts_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/contracts"
)

// The fingerprints are those that the released evctl reports for these files.
func TestInvalidContractsKeepTheirFingerprints(t *testing.T) {
	const head = "apiVersion: evctl/v1\nkind: Service\n"
	fsys := fstest.MapFS{
		"a/contract.yaml": file(head + `spec:
  clients: [{role: inner}]
  publishes: [{via: outbox}]
  consumes:
  - {reads: [/a]}
  - {topic: t, events: {a: [], b: [0, 1, 1]}, reads: [a]}
`),
		"b/contract.yaml": file(head + "spec: {idempotency: {ttl: soon}}\n"),
		"c/contract.yaml": file(head + "metadata: {name: s, owner: o}\n"),
		"d/contract.yaml": file(head + "metadata: {name: s, owner: o}\n"),
	}
	want := []string{
		"3de63cdc9f44", "b111e0335fbe", "9f77dfda1e8c", "10bc16f6b864", "f3aca1eb023d", "20b209d2028f",
		"4cad2b14b980", "8f4d59446df2", "b04d5c7e7c94", "0cb9d28ad3fa", "1a0923a64e8b", "6d161ad4981e",
	}
	result, err := contracts.Check(t.Context(), fsys, contracts.Options{Globs: []string{"*/contract.yaml"}, Now: today})
	if err != nil {
		t.Fatal(err)
	}
	if len(result.Invalid) != len(want) {
		t.Errorf("got %d findings, want %d", len(result.Invalid), len(want))
	}
	for _, f := range result.Invalid {
		if !slices.Contains(want, f.ID()) {
			t.Errorf("%q has the new fingerprint %s; see invalidKey", f.Message, f.ID())
		}
	}
}
