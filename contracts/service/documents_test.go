package service_test

import (
	"strings"
	"testing"

	"github.com/evctl/evctl/contracts/service"
)

func TestDocumentsAndWebhooksAreRefused(t *testing.T) {
	for spec, want := range map[string]string{
		`{openapi: [a.yaml, "https://example.com/b"]}`:      "takes only files",
		`{openapi: [a.yaml, null]}`:                         "is empty",
		`{operations: {a: {idempotency: {mode: webhook}}}}`: "needs an id",
		`{operations: {a: {idempotency: {id: /id}}}}`:       "needs mode: webhook",
	} {
		_, err := service.Parse("contract.yaml", []byte("apiVersion: evctl/v1\nkind: Service\nmetadata: {name: a, owner: b}\nspec: "+spec))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", spec, err, want)
		}
	}
}
