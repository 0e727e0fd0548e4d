package compat

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
)

// A value that many versions lack is reported as against the newest of them alone.
func TestAddedValueIsWordedForTheNewestVersionThatLacksIt(t *testing.T) {
	var versions []*evctl.Schema
	for i, body := range []string{
		`message M { optional E old = 1; } enum E { A = 0; }`,
		`message M { optional E old = 1; optional E other = 2; }` + "\n" + `enum E { A = 0; B = 1; }`,
		`message M { optional E old = 1; optional E other = 2; } enum E { A = 0; B = 1; C = 2; }`,
	} {
		text := fmt.Appendf(nil, `syntax = "proto3"; %s`, body)
		versions = append(versions, &evctl.Schema{SchemaRef: evctl.SchemaRef{Subject: "s", Version: i + 1}, Format: evctl.Protobuf, File: "s.proto", Text: text})
	}
	decide := func(old ...*evctl.Schema) []evctl.Finding {
		j, err := New().Decide(t.Context(), evctl.Change{Old: old, New: versions[2], Mode: evctl.FullAll})
		if err != nil {
			t.Fatal(err)
		}
		return j.Findings
	}
	want := []evctl.Finding{decide(versions[0])[0], decide(versions[1])[0]}
	want[1].Breaks = []int{1, 2}
	if got := decide(versions[:2]...); !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func TestReusedNumberFailsAtTheLevelWire(t *testing.T) {
	// A history has the second type's name and the name of its number 2, for each version.
	for history, want := range map[string]bool{
		"A.a A. A.b":          true,
		"A.a A. A.b A.b":      true,
		"A.a A.b":             false,
		"A.a A. A.a":          false,
		"A.a A. A.a A.b":      false,
		"A.a A.b A. A.b":      false,
		"A.a A. A.b A.c":      false,
		"A.a A. B. B.b":       true,
		"A.a B.a B. C. C.b":   true,
		"A.a B.a B.b":         false,
		"A.a B. B.b":          false, // B is another message
		"Enum.a Enum. Enum.b": true,
		"Enum.a Enum.b":       false,
	} {
		var versions []*evctl.Schema
		for i, state := range strings.Fields(history) {
			name, member, _ := strings.Cut(state, ".")
			body, declaration := "message %s { string id = 1; %s }", "int64 %s = 2;"
			if name == "Enum" {
				body, declaration = "enum %s { none = 0; %s }", "%s = 2;"
			}
			if member != "" {
				member = fmt.Sprintf(declaration, member)
			}
			text := fmt.Appendf(nil, `syntax = "proto3"; message First {} `+body, name, member)
			versions = append(versions, &evctl.Schema{SchemaRef: evctl.SchemaRef{Subject: "s", Version: i + 1}, Format: evctl.Protobuf, File: "s.proto", Text: text})
		}
		last := len(versions) - 1
		j, err := New().Decide(t.Context(), evctl.Change{Old: versions[:last], New: versions[last], Mode: evctl.FullAll, Semantics: evctl.Semantics{Level: evctl.Wire}})
		got := slices.ContainsFunc(j.Findings, func(f evctl.Finding) bool {
			return f.Severity == evctl.Error && (f.Rule == rules.FieldRenamed.ID || f.Rule == rules.EnumValueRenamed.ID)
		})
		if err != nil || j.Verdict == evctl.Invalid || got != want {
			t.Errorf("%s: reuse is %t, want %t: %v, %v", history, got, want, j.Findings, err)
		}
	}
}
