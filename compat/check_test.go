package compat_test

import (
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
)

func TestPublishedSkipsOnlyInvalidVersions(t *testing.T) {
	avro := func(version int, text string) *evctl.Schema {
		return &evctl.Schema{SchemaRef: evctl.SchemaRef{Subject: "a", Version: version}, Format: evctl.Avro, File: "schema.avsc", Text: []byte(text)}
	}
	old := []*evctl.Schema{avro(1, `"Unknown"`), avro(2, `"int"`)}
	for text, want := range map[string]evctl.Verdict{`"int"`: evctl.Compatible, `"string"`: evctl.Incompatible, `"Other"`: evctl.Invalid} {
		got, err := compat.New().Decide(t.Context(), evctl.Change{Old: old, New: avro(3, text), Mode: evctl.FullAll, Published: true})
		if err != nil || got.Verdict != want {
			t.Errorf("%s is %s, %v; want %s", text, got.Verdict, err, want)
		}
	}
}
