package server_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/evctl/evctl/ci/registrypage"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/registry/server"
)

// The options are those of the Example, and the statuses those of evctl registry serve.
func TestEmbeddedServerDecidesAsTheCommand(t *testing.T) {
	decider := compat.New()
	registry, err := server.Open(t.Context(), server.Options{Store: t.TempDir(), Decider: decider, Page: registrypage.New(decider)})
	if err != nil {
		t.Fatal(err)
	}
	defer registry.Close()
	type body = map[string]any
	for _, c := range []struct {
		what, method, path string
		body               body
		want               int
	}{
		{"a dangling reference", "POST", "/subjects/a/versions", body{"schemaType": "JSON", "schema": `{"properties": {"x": {"$ref": "#/definitions/gone"}}}`}, http.StatusUnprocessableEntity},
		{"an OpenAPI document", "POST", "/subjects/b/versions", body{"schemaType": "JSON", "schema": `{"openapi": "3.0.0", "info": {}, "paths": {}}`}, http.StatusUnprocessableEntity},
		{"the import mode", "PUT", "/mode/c", body{"mode": "IMPORT"}, http.StatusOK},
		{"an invalid import", "POST", "/subjects/c/versions", body{"schemaType": "JSON", "schema": `{"required": "id"}`, "id": 900, "version": 1}, http.StatusOK},
		{"the normal mode", "PUT", "/mode/c", body{"mode": "READWRITE"}, http.StatusOK},
		{"the version after it", "POST", "/subjects/c/versions", body{"schemaType": "JSON", "schema": `{"required": ["id"]}`}, http.StatusOK},
		{"two messages", "POST", "/subjects/p/versions", body{"schemaType": "PROTOBUF", "schema": `syntax = "proto3"; message A {} message M { int64 n = 1; }`}, http.StatusOK},
		{"a field of the second renamed", "POST", "/subjects/p/versions", body{"schemaType": "PROTOBUF", "schema": `syntax = "proto3"; message A {} message M { reserved 1; reserved "n"; int64 k = 2; }`}, http.StatusOK},
		{"the second removed", "POST", "/subjects/p/versions", body{"schemaType": "PROTOBUF", "schema": `syntax = "proto3"; message A {}`}, http.StatusOK},
		{"a field added afterwards", "POST", "/subjects/p/versions", body{"schemaType": "PROTOBUF", "schema": `syntax = "proto3"; message A { string id = 1; }`}, http.StatusOK},
		{"two definitions", "POST", "/subjects/d/versions", body{"schemaType": "JSON", "schema": `{"definitions": {"A": {"type": "integer"}, "B": {}}}`}, http.StatusOK},
		{"one changed, one removed", "POST", "/subjects/d/versions", body{"schemaType": "JSON", "schema": `{"definitions": {"A": {"type": "string"}}}`}, http.StatusOK},
		{"the page", "GET", "/ui/", nil, http.StatusOK},
	} {
		text, _ := json.Marshal(c.body)
		r, w := httptest.NewRequest(c.method, "http://localhost"+c.path, bytes.NewReader(text)), httptest.NewRecorder()
		r.Header.Set("Content-Type", "application/json")
		if registry.ServeHTTP(w, r); w.Code != c.want {
			t.Errorf("%s: %d %s, want %d", c.what, w.Code, w.Body, c.want)
		}
	}
}
