package report

import (
	"strconv"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// sharedChange returns the report of one change that nine subjects import, after an edit of the findings.
func sharedChange(edit func(findings []evctl.Finding)) *Report {
	var findings []evctl.Finding
	for i := range 9 {
		subject := "s" + strconv.Itoa(i+1)
		findings = append(findings, evctl.Finding{
			Rule: "compat/field-removed", Severity: evctl.Error, Subject: subject, Message: subject + ": gone",
			Position: evctl.Position{File: "shared.proto", Line: 3}, Imported: true, Remedy: "keep it",
		})
	}
	edit(findings)
	r := New("evctl", Against{}, nil, findings)
	return &r
}

func TestImportersOfOneChange(t *testing.T) {
	accept := func(findings []evctl.Finding) {
		for i := range findings {
			findings[i].Accepted = &evctl.AcceptedBreak{ID: "a", Reason: "r", New: true}
		}
	}
	for name, test := range map[string]struct {
		edit  func([]evctl.Finding)
		style Style
		want  []string
	}{
		"shortened": {func([]evctl.Finding) {}, Style{}, []string{"used by s1, s2, s3, s4, s5 and 4 more", "1 error"}},
		"verbose": {func([]evctl.Finding) {}, Style{Verbose: true, Details: true, Exceptions: true},
			[]string{"s8, s9", filing(evctl.Finding{Rule: "compat/field-removed", Subject: "s9"})}},
		"a consumer": {func(f []evctl.Finding) { f[8].Consumers = []string{"billing"} }, Style{},
			[]string{"used by s9 (hits billing), s1,", "1 error"}},
		"another severity":   {func(f []evctl.Finding) { f[8].Severity = evctl.Warning }, Style{}, []string{"s9: gone", "1 error, 1 warning"}},
		"another place":      {func(f []evctl.Finding) { f[8].Position.Line++ }, Style{}, []string{"s9: gone", "2 errors"}},
		"the first is known": {func(f []evctl.Finding) { f[0].Baseline = &evctl.BaselineState{} }, Style{}, []string{"used by s2,", "1 error · 1 known"}},
		"accepted":           {accept, Style{}, []string{"used by s1,", "· 1 accepted break\n"}},
		"one not accepted":   {func(f []evctl.Finding) { accept(f[:8]) }, Style{}, []string{"s9: gone", "1 error · 1 accepted break\n"}},
	} {
		for _, w := range []Writer{Text, Markdown} {
			got := write(t, w, sharedChange(test.edit), test.style)
			for _, want := range test.want {
				if !strings.Contains(got, want) {
					t.Errorf("%s: want %q in\n%s", name, want, got)
				}
			}
		}
	}
}

func TestOneChangeGetsOneAnnotation(t *testing.T) {
	r := sharedChange(func(f []evctl.Finding) { f[8].Consumers = []string{"billing"} })
	got := write(t, GitHub, r, Style{})
	if strings.Count(got, "::error") != 1 || !strings.Contains(got, "used by: s9 (hits billing), s1,") {
		t.Errorf("got\n%s", got)
	}
}

func TestAnImporterNamesTheSectionWithItsBreak(t *testing.T) {
	r := sharedChange(func([]evctl.Finding) {})
	r.Subjects = []SubjectChange{{Subject: "s1", Kind: Changed}, {Subject: "s2", Kind: Changed}}
	got := write(t, Markdown, r, Style{})
	first, second, _ := strings.Cut(got, "`s2`")
	if strings.Contains(first, "are under") || !strings.Contains(second, "are under `s1`.") {
		t.Errorf("got\n%s", got)
	}
}

func TestAcceptIsNotOfferedWhereAnImporterHitsAConsumer(t *testing.T) {
	r := sharedChange(func(findings []evctl.Finding) {
		for i := range findings {
			findings[i].Digest = "d"
		}
		findings[8].Consumers = []string{"billing"}
	})
	for _, w := range []Writer{Text, Markdown} {
		got := write(t, w, r, Style{Exceptions: true, Brief: true})
		if strings.Contains(got, acceptCommand) {
			t.Errorf("got\n%s", got)
		}
	}
}

func TestASharedChangeIsListedOnceForEachEffect(t *testing.T) {
	subject := func(name string, imports []string, breaks ...evctl.Direction) SubjectChange {
		c := Change{Kind: Added, Origin: "money.json#/properties/note", Summary: "note of " + name, Breaks: breaks}
		return SubjectChange{Subject: name, Kind: Changed, Imports: imports, Versions: []*Changelog{{Changes: []Change{c}}}}
	}
	money := []string{"money.json"}
	r := Report{Subjects: []SubjectChange{
		subject("a", money), subject("b", money, evctl.Backward), subject("c", money, evctl.Backward), subject("money", nil),
	}}
	got := write(t, Markdown, &r, Style{})
	for part, want := range map[string]int{
		"note of ": 2, "note of money | compatible": 1, "note of b | breaks BACKWARD": 1, "are under `money`.": 1, "are under `b`.": 1,
	} {
		if strings.Count(got, part) != want {
			t.Errorf("want %q %d times in\n%s", part, want, got)
		}
	}
}
