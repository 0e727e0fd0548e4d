package contracts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
)

// Each operation requires the header in the document, so only the code can fail it.
func TestKeylessHandlerFailsItsOwnOperation(t *testing.T) {
	for name, c := range map[string]struct {
		paths   string   // of the document
		keyless []string // the routes of the handler H
		others  []string // the routes of handlers that read the key
		want    string
	}{
		"prefix of the document":       {"/v1/orders/{id}/pay /v1/orders", []string{"/orders/:id/pay"}, nil, "/v1/orders/{id}/pay=fail /v1/orders=pass"},
		"prefix of the code":           {"/orders", []string{"/api/orders"}, nil, "/orders=fail"},
		"exact, the longer":            {"/orders /admin/orders", []string{"/admin/orders"}, []string{"/orders"}, "/orders=pass /admin/orders=fail"},
		"exact, the shorter":           {"/admin/orders /orders", []string{"/orders"}, []string{"/admin/orders"}, "/admin/orders=pass /orders=fail"},
		"exact, and no other code":     {"/admin/orders /orders", []string{"/orders"}, nil, "/admin/orders=inconclusive /orders=fail"},
		"beside an exact route":        {"/a/orders /b/orders", []string{"/orders"}, []string{"/a/orders"}, "/a/orders=inconclusive /b/orders=inconclusive H=fail"},
		"two suffixes":                 {"/a/orders /b/orders /notes", []string{"/orders"}, nil, "/a/orders=inconclusive /b/orders=inconclusive /notes=pass H=fail"},
		"one route in two groups":      {"/orders /admin/orders", []string{"/orders"}, []string{"/orders"}, "/orders=inconclusive /admin/orders=inconclusive H=fail"},
		"the root of a group":          {"/orders /notes", []string{"/"}, []string{"/notes"}, "/orders=inconclusive /notes=inconclusive H=fail"},
		"an undocumented route":        {"/orders", []string{"/admin/orders"}, []string{"/orders"}, "/orders=inconclusive H=fail"},
		"the root of another group":    {"/v1/orders", []string{"/"}, []string{"/orders"}, "/v1/orders=inconclusive H=fail"},
		"an unknown route":             {"/orders /notes", nil, []string{"/notes"}, "/orders=inconclusive /notes=pass H=fail"},
		"a parameter":                  {"/orders/create /notes", []string{"/orders/{action}"}, nil, "/orders/create=fail /notes=pass"},
		"a subtree":                    {"/orders/{id}/pay /notes", []string{"/orders/"}, nil, "/orders/{id}/pay=fail /notes=pass"},
		"another route under a prefix": {"/orders /admin/orders", []string{"/"}, []string{"/orders"}, "/orders=inconclusive /admin/orders=inconclusive H=fail"},
		"beside the root of a group":   {"/orders /admin/orders", []string{"/orders"}, []string{"/"}, "/orders=inconclusive /admin/orders=inconclusive H=fail"},
		"one handler, two routes":      {"/orders /carts /notes", []string{"/orders", "/carts"}, nil, "/orders=fail /carts=fail /notes=pass"},
		"part of a segment":            {"/preorders", []string{"/orders"}, nil, "/preorders=pass H=fail"},
	} {
		api := "openapi: 3.1.0\npaths:\n"
		for path := range strings.FieldsSeq(c.paths) {
			api += fmt.Sprintf("  '%s': {post: {operationId: '%[1]s', parameters: [{name: Idempotency-Key, in: header, required: true}]}}\n", path)
		}
		files := fstest.MapFS{ // the contract has a byte order mark
			"contract.yaml": {Data: []byte("\ufeffapiVersion: evctl/v1\nkind: Service\nmetadata: {name: a, owner: b}\nspec: {openapi: api.yaml}\n")},
			"api.yaml":      {Data: []byte(api)},
		}
		at := evctl.Position{File: "main.go", Line: 1}
		handler := evctl.Finding{Rule: "lint/handler-ignores-idempotency-key", Subject: "H", Position: at}
		for _, route := range c.keyless {
			handler.Routes = append(handler.Routes, "POST "+route)
		}
		var facts codefacts.Facts
		for i, path := range slices.Concat(c.keyless, c.others) {
			route := codefacts.Route{Position: evctl.Position{File: "main.go", Line: 2 + i}, Methods: []string{"POST"}, Path: path, Key: codefacts.ReadsKey}
			if i < len(c.keyless) {
				route.Handler, route.Changes, route.Key = "H", true, codefacts.IgnoresKey
			}
			facts.Routes = append(facts.Routes, route)
		}
		lint := &service.Lint{Folders: []string{"."}, Findings: []evctl.Finding{handler}, Facts: codefacts.Seal(facts)}
		result, err := contracts.Check(t.Context(), files, contracts.Options{Globs: []string{"contract.yaml"}, Guess: true, Lint: lint})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, v := range result.Services[0].Verdicts {
			if v.Clause == "KEY-001" {
				got = append(got, v.Item+"="+string(v.Outcome))
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}
