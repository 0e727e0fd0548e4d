package jsonschema

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

func TestNotASchema(t *testing.T) {
	for want, texts := range map[string][]string{
		"": {`{}`, `true`, `{"title":"Paid","x-owner":"a"}`, `{"type":"strnig"}`, `{"type":`, `{"type":"object","owner":"a"}`,
			`{"$schema":"http://json-schema.org/draft-07/schema#","owner":"a"}`, `{"version":1,"$defs":{"a":{"type":"string"}}}`},
		"a schema registry response": {`{"subject":"a","id":1,"schema":"{}"}`},
		"an OpenAPI document":        {`{"openapi":"3.1.0"}`, `{"swagger":"2.0","definitions":{"A":{"type":"object"}}}`},
		"an AsyncAPI document":       {`{"asyncapi":"3.0.0"}`},
		"an Avro schema":             {`{"type":"record","name":"A","fields":[]}`},
		"a JSON array":               {`[{"type":"string"}]`},
		"JSON data": {`{"name":"shop","type":"module","dependencies":{"left":"^1"}}`, `{"id":7}`,
			`{"type":"order.paid","total":3,"items":[{"sku":"a"}],"properties":{"colour":"red"}}`,
			`{"$schema":"https://example.com/tsconfig","compilerOptions":{}}`},
	} {
		for _, text := range texts {
			if got, ok := NotASchema(&evctl.Schema{Text: []byte(text)}); ok != (want != "") || !strings.HasPrefix(got, want) {
				t.Errorf("%s: got %q, %v, want %q", text, got, ok, want)
			}
		}
	}
}
