package compat_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
)

func decideTexts(t *testing.T, format evctl.Format, mode evctl.Mode, sem evctl.Semantics, texts ...string) evctl.Judgement {
	t.Helper()
	var history []*evctl.Schema
	for i, text := range texts {
		history = append(history, &evctl.Schema{SchemaRef: evctl.SchemaRef{Subject: "s", Version: i + 1}, Format: format, File: "s", Text: []byte(text)})
	}
	last := len(history) - 1
	j, err := compat.New().Decide(t.Context(), evctl.Change{Old: history[:last], New: history[last], Mode: mode, Semantics: sem})
	if err != nil {
		t.Fatal(err)
	}
	return j
}

func comparingModes(t *testing.T) (modes []evctl.Mode) {
	for name := range strings.FieldsSeq("BACKWARD FORWARD FULL BACKWARD_ALL FORWARD_ALL FULL_ALL") {
		mode, err := evctl.ParseMode(name)
		if err != nil {
			t.Fatal(err)
		}
		modes = append(modes, mode)
	}
	return modes
}

func inMessage(body string) string { return `edition = "2023"; message M { ` + body + ` }` }

func TestChangedNumbersFailAtEveryLevel(t *testing.T) {
	for name, test := range map[string]struct{ old, new, renumbered string }{
		"inserted":   {old: `string a = 1; string b = 2;`, new: `string x = 1; string a = 2; string b = 3;`, renumbered: "/M/a /M/b"},
		"deleted":    {old: `string x = 1; string a = 2; string b = 3;`, new: `string a = 1; string b = 2;`, renumbered: "/M/a /M/b"},
		"swapped":    {old: `string a = 1; string b = 2;`, new: `string a = 2; string b = 1;`, renumbered: "/M/a /M/b"},
		"other type": {old: `string a = 1; map<string, bool> b = 2;`, new: `string a = 2; map<string, bool> b = 1;`, renumbered: "/M/a /M/b"},
		"oneof":      {old: `oneof o { string a = 1; string b = 2; }`, new: `oneof o { string a = 2; string b = 1; }`, renumbered: "/M/a /M/b"},
		"nested": {old: `repeated N n = 1; message N { bool a = 1; }`,
			new: `repeated N n = 1; message N { bool x = 1; bool a = 2; }`, renumbered: "/M.N/a"},
		"swapped extensions": {old: `extensions 1 to 9; extend M { string a = 1; string b = 2; }`,
			new: `extensions 1 to 9; extend M { string a = 2; string b = 1; }`, renumbered: "/M.a /M.b"},
		"moved extension": {old: `extensions 1 to 9; extend M { string a = 1; }`, new: `extensions 1 to 9; extend M { string a = 2; }`, renumbered: "/M.a"},
		"inserted value":  {old: `E e = 1; enum E { Z = 0; A = 1; }`, new: `E e = 1; enum E { Z = 0; X = 1; A = 2; }`, renumbered: "/M.E/A"},
		"deleted value":   {old: `E e = 1; enum E { Z = 0; X = 1; A = 2; }`, new: `E e = 1; enum E { Z = 0; A = 1; }`, renumbered: "/M.E/A"},
		"swapped values":  {old: `enum E { Z = 0; A = 1; B = 2; }`, new: `enum E { Z = 0; A = 2; B = 1; }`, renumbered: "/M.E/A /M.E/B"},
		"moved alias":     {old: `E e = 1; enum E { option allow_alias = true; Z = 0; A = 0; }`, new: `E e = 1; enum E { Z = 0; A = 1; }`, renumbered: "/M.E/A"},
	} {
		for _, sem := range []evctl.Semantics{{Level: evctl.Wire}, {}, {Level: evctl.SourceLevel}, {Profile: evctl.Generated}} {
			for _, mode := range comparingModes(t) {
				j := decideTexts(t, evctl.Protobuf, mode, sem, inMessage(test.old), inMessage(test.new))
				var paths []string
				for _, f := range j.Findings {
					if strings.HasSuffix(f.Rule, "-renamed") {
						t.Errorf("%s, %v, %+v: %s", name, mode, sem, f.Message)
					}
					if strings.HasSuffix(f.Rule, "-renumbered") && f.Severity == evctl.Error {
						paths = append(paths, f.Path)
					}
				}
				if j.Verdict != evctl.Incompatible || !slices.Equal(paths, strings.Fields(test.renumbered)) {
					t.Errorf("%s, %v, %+v: %s with %q renumbered; want %s", name, mode, sem, j.Verdict, paths, test.renumbered)
				}
			}
		}
	}
}

func TestRenamesPassAtLevelWire(t *testing.T) {
	j := decideTexts(t, evctl.Protobuf, evctl.FullAll, evctl.Semantics{Level: evctl.Wire},
		inMessage(`E a = 1; enum E { A = 0; }`), inMessage(`E b = 1; enum E { B = 0; }`))
	if j.Verdict != evctl.Compatible || slices.ContainsFunc(j.Findings, func(f evctl.Finding) bool { return f.Severity > evctl.Info }) {
		t.Errorf("got %+v", j)
	}
}
