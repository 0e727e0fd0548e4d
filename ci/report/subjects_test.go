package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

func TestALargeChangeFitsOneCommentWithItsBreakFirst(t *testing.T) {
	var r Report
	changes := slices.Repeat([]Change{{Summary: "<img> | @all\n/merge " + strings.Repeat("*", 300)}}, 100)
	for i := range 300 {
		r.Subjects = append(r.Subjects, SubjectChange{Subject: fmt.Sprint("s", i), Kind: Changed, Versions: []*Changelog{{Changes: changes}}})
		r.Findings = append(r.Findings, evctl.Finding{Rule: "compat/field-removed", Severity: evctl.Error, Subject: "s299", Digest: "d", Consumers: []string{"billing"}})
	}
	text := write(t, Markdown, &r, Style{Brief: true})
	if len(text) > MaxComment || strings.Count(text, "<details") != strings.Count(text, "</details>") {
		t.Errorf("%d bytes, or a fold that is not closed", len(text))
	}
	for part, want := range map[string]bool{
		"`s299`: breaking": true, "**hits** billing": true, "would not fit": true,
		"<img": false, "> | ": false, " @all": false, "\n/merge": false,
	} {
		if strings.Contains(text, part) != want {
			t.Errorf("has %q: want %t", part, want)
		}
	}
}

func TestNotesOnEarlierReleasesNeedVerbose(t *testing.T) {
	r := Report{UpgradeNotes: []string{"numbers differ"}}
	for _, w := range []Writer{Text, Markdown} {
		for _, verbose := range []bool{false, true} {
			if text := write(t, w, &r, Style{Verbose: verbose}); strings.Contains(text, "numbers differ") != verbose {
				t.Errorf("verbose %t:\n%s", verbose, text)
			}
		}
	}
}
