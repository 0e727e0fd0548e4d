package laws_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// TestNestedAlternatives is TestSmallWorlds and TestHalvesInSmallWorlds for two
// definitions that refer to each other beside a union and inside it: there the
// formula of the known names is another one at each level.
func TestNestedAlternatives(t *testing.T) {
	var w world
	for _, depth := range []int{0, 1, 2, 3, 5} {
		for _, end := range objectsOf([]string{"f", "g"}, `0`, `{"a":0}`, `{"b":0}`) {
			w.events = append(w.events, strings.Repeat(`{"x":`, depth)+end+strings.Repeat(`}`, depth))
		}
	}
	members := evenly([]string{``, `"x":{"$ref":"#"}`, `"x":{"$ref":"#/$defs/b"}`, `"x":{"$ref":"#"},"f":_`, `"x":{"$ref":"#/$defs/b"},"g":_`, `"f":_`})
	besides := evenly([]string{``, ``, ``, `,"type":"object"`, `,"type":"string"`, `,"additionalProperties":false`})
	rapid.Check(t, func(t *rapid.T) {
		object := func() string { return `"properties":{` + members.Draw(t, "members") + `}` }
		branch := func() string { return `{` + object() + besides.Draw(t, "beside") + `}` }
		definition := func() string { return object() + `,"anyOf":[` + branch() + `,` + branch() + `]` }
		text := `{` + definition() + `,"$defs":{"b":{` + definition() + `}}}`
		var versions []inhabitant
		for range 2 {
			in := w.inhabit(t, latest(strings.ReplaceAll(text, "_", evenly(records).Draw(t, "leaf"))), lenient)
			w.holdHalves(t, in)
			versions = append(versions, in)
		}
		w.hold(t, versions, lenient, "")
	})
}
