package jsonschema

import (
	"testing"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

func TestMayRefer(t *testing.T) {
	for text, want := range map[string]bool{
		`{"$id":"a.json","pattern":"^a$","items":{"$ref" : "#"}}`:                             false,
		`{"items":{"$ref":"#"},"not":{"$ref" : "b.json#"}}`:                                   true,
		`{"\u0024ref":"b.json"}`:                                                              true,
		`{"$schema":"https://json-schema.org/draft/2020-12/schema","$dynamicRef":"b.json#n"}`: true,
	} {
		doc, err := jsondoc.Parse("", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got, refs := MayRefer(doc.Text), Refs(doc, "evctl:///a.json"); got != want || (len(refs) > 0) != want {
			t.Errorf("%s: got %v and %v, want %v", text, got, refs, want)
		}
	}
}
