package jsonschema

import (
	"fmt"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

func TestBrokenRefs(t *testing.T) {
	refs := map[string]*evctl.Schema{"money.json": {File: "money.json", Text: []byte(
		`{"$defs":{"good":{"type":"integer"},"bad":{"items":{"$ref":"#/gone"}}}}`)}}
	for text, want := range map[string]string{
		`{"type":"object"}`: "",
		`{"$ref":`:          "",
		`{"$defs":{"a":{"$ref":"#"}},"items":{"$ref":"#/$defs/a"}}`:                       "",
		`{"enum":[{"$ref":"#/data"}],"properties":{"$ref":{}}}`:                           "",
		`{"$ref":"http://json-schema.org/draft-07/schema#/definitions/stringArray"}`:      "",
		`{"$ref":"https://json-schema.org/draft/2020-12/schema"}`:                         "",
		`{"$ref":"money.json#/$defs/good"}`:                                               "",
		`{"definitions":{"a":{"$id":"#a"}},"items":{"$ref":"#a"}}`:                        "",
		`{"items":{"$ref":"#/$defs/typo"}}`:                                               "a.json /items/$ref #/$defs/typo false",
		`{"$defs":{"unused":{"$ref":"#anchor"}}}`:                                         "a.json /$defs/unused/$ref #anchor false",
		`{"$ref":"money.json#/$defs/bad"}`:                                                "money.json /$defs/bad/items/$ref #/gone false",
		`{"anyOf":[{"$ref":"money.json#/$defs/typo"},{"$ref":"other.json#/$defs/good"}]}`: "a.json /anyOf/0/$ref money.json#/$defs/typo false; a.json /anyOf/1/$ref other.json#/$defs/good true",
	} {
		var got []string
		for _, r := range BrokenRefs(&evctl.Schema{File: "a.json", Text: []byte(text), Refs: refs}, evctl.Semantics{}) {
			got = append(got, fmt.Sprint(r.Position.File, " ", r.Pointer, " ", r.Ref, " ", r.MissingDocument))
		}
		if got := strings.Join(got, "; "); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
