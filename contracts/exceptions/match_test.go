package exceptions

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// approvedFile returns a file with one approved exception for the rule a/b.
func approvedFile(t *testing.T, match, owner, decided string) (*File, Run) {
	text := fmt.Sprintf("exceptions:\n- {id: EX-2026-001, rules: [a/b], match: %s, reason: r, owner: %q, filed_at: 2026-10-01, "+
		"decision: approved, decided_at: %s, approver: '@Jane Doe', expires_at: 2026-12-31}\n", match, owner, decided)
	file, err := Parse(FileName, []byte(text), resolve)
	if err != nil {
		t.Fatal(err)
	}
	return file, Run{Now: day(t, "2026-10-05"), Base: file, Approvers: []string{"jane doe "}}
}

func TestMatch(t *testing.T) {
	finding := evctl.Finding{Rule: "a/b", Subject: "s", Path: "/p", Breaks: []int{1, 2}, Values: []string{"string"}}
	fingerprint := fmt.Sprintf("fingerprint: %q", finding.ID())
	for _, c := range []struct {
		match, rule, exempt string
		want                string // "waived", or a part of what is said instead
	}{
		{match: fingerprint, want: "waived"},
		{match: fingerprint + ", breaks: [3, 2, 1], values: [string]", want: "waived"},
		{match: fingerprint + ", breaks: [1]", want: "it covers a break of version 1, not of version 2"},
		{match: fingerprint + ", values: [number]", want: "it covers a change to number, not to string"},
		{match: fingerprint + ", breaks: [1]", exempt: "EX-2026-001", want: "not of version 2"},
		{match: fingerprint + ", breaks: []", want: "match.breaks must list"},
		{match: fingerprint + ", breaks: [0]", want: "match.breaks must list"},
		{match: fingerprint + ", values: []", want: "match.values is empty"},
		{match: "subject: s", want: "waived"},
		{match: "subject: s", rule: "a/c"},
		{match: "subject: s, breaks: [2]", want: "not of version 1"},
		{match: "subject: s, path: /p", want: "waived"},
		{match: "subject: s, path: /q"},
		{match: "service: s, operations: [/q, /p]", want: "waived"},
		{match: "service: s, operations: [/q, '']"},
		{match: "service: s, operations: [/q, /p], path: /q"},
		{match: "subject: s", exempt: "EX-2026-001", want: "waived"},
		{match: "subject: other", exempt: "EX-2026-001", want: "evctl:ignore cannot widen"},
		{match: "fingerprint: 0123456789ab", exempt: "EX-2026-001", want: "evctl:ignore cannot widen"},
		{match: "subject: s", rule: "a/c", exempt: "EX-2026-001", want: "evctl:ignore cannot widen"},
	} {
		file, run := approvedFile(t, "{"+c.match+"}", "o", "2026-10-01")
		f := finding
		f.Rule, f.Exempt = cmp.Or(c.rule, f.Rule), c.exempt
		out, got := file.Apply([]evctl.Finding{f}, run), ""
		switch {
		case out[0].Waived():
			got = "waived"
		case len(out) > 1:
			got = out[1].Message
		case len(out[0].Related) > 0:
			got = out[0].Related[0].Message
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestWhoAndWhen(t *testing.T) {
	for _, c := range []struct{ owner, decided, want string }{
		{"o", "2026-10-05", ""},
		{"o", "2026-10-06", "in the future"},
		{" @JANE  doe\t", "2026-10-01", "approved by its owner"},
		{"@ jane\u00a0doe\u200b", "2026-10-01", "approved by its owner"},
		{" ", "2026-10-01", "owner is missing"},
	} {
		file, run := approvedFile(t, "{subject: s}", c.owner, c.decided)
		out := file.Apply([]evctl.Finding{{Rule: "a/b", Subject: "s"}}, run)
		valid := c.want == ""
		if out[0].Waived() != valid || file.Holds("EX-2026-001", run) != valid || !valid && (len(out) != 2 || !strings.Contains(out[1].Message, c.want)) {
			t.Errorf("%+v: got %+v", c, out)
		}
	}
}

func TestFindInChangedList(t *testing.T) {
	file, _ := approvedFile(t, "{subject: s}", "o", "2026-10-01")
	file.Exceptions = append([]Exception{{ID: "EX-2026-002"}}, file.Exceptions...)
	if file.Find("EX-2026-002") != &file.Exceptions[0] || file.Find("EX-2026-001") != &file.Exceptions[1] {
		t.Error("Find does not follow the list")
	}
}
