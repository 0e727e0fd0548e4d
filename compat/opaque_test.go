package compat_test

import (
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
)

// A remote registry holds the dependency that the repository lacks.
func TestAnOpaqueImportEqualsThePublishedOne(t *testing.T) {
	const start = `syntax = "proto3"; import "dep/money.proto"; message A { dep.Money m = 1; `
	old := &evctl.Schema{Format: evctl.Protobuf, File: "a.proto", Text: []byte(start + `dep.Price p = 2; }`), Refs: map[string]*evctl.Schema{
		"dep/money.proto": {Format: evctl.Protobuf, Text: []byte(`syntax = "proto3"; package dep; message Money { int64 units = 1; } message Price {}`)},
	}}
	for end, want := range map[string]evctl.Verdict{
		`reserved 2; reserved "p"; }`: evctl.Compatible,
		`string p = 2; }`:             evctl.Undecided,
	} {
		next := &evctl.Schema{Format: evctl.Protobuf, File: "a.proto", Text: []byte(start + end), Opaque: []string{"dep.Money", "dep/money.proto"}}
		got, err := compat.Check(t.Context(), compat.New(), evctl.Change{Old: []*evctl.Schema{old}, New: next, Mode: evctl.FullAll, Published: true})
		if err != nil || got.Verdict != want || len(got.Skipped) > 0 {
			t.Errorf("%s: got %v, skipped %v, error %v; want %s", end, got.Judgement, got.Skipped, err, want)
		}
	}
}
