package contracts_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/service"
)

// The code outweighs the document. The contract has a byte order mark.
func TestKeylessHandlerFailsKey001(t *testing.T) {
	files := fstest.MapFS{
		"contract.yaml": {Data: []byte("\ufeffapiVersion: evctl/v1\nkind: Service\nmetadata: {name: a, owner: b}\nspec: {openapi: api.yaml}\n")},
		"api.yaml":      {Data: []byte("openapi: 3.1.0\npaths: {'/v1/orders/{id}/pay': {post: {operationId: pay, parameters: [{name: Idempotency-Key, in: header, required: true}]}}}\n")},
	}
	lint := &service.Lint{Folders: []string{"."}}
	for handler, route := range map[string]string{"Pay": "/orders/:id/pay", "Refund": "/refunds"} {
		lint.Findings = append(lint.Findings, evctl.Finding{Rule: "lint/handler-ignores-idempotency-key", Subject: handler,
			Message: handler + " handles POST " + route + " and creates a record", Position: evctl.Position{File: "main.go", Line: len(handler)}})
	}
	result, err := contracts.Check(t.Context(), files, contracts.Options{Globs: []string{"contract.yaml"}, Guess: true, Lint: lint})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range result.Findings() {
		if f.Rule == "rfc/key-001" {
			got = append(got, f.Position.File+" "+f.Path)
		}
	}
	slices.Sort(got)
	if want := []string{"main.go Refund", "main.go pay"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
