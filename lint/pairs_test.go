package lint_test

import (
	"os"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/link"
)

func TestPublishesHaveAnswers(t *testing.T) {
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOWORK", "off")
	archive, err := txtar.ParseFile("testdata/pairs.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	r, err := lint.Run(t.Context(), lint.Options{Root: dir, Confidence: link.Medium, NoCache: true})
	if err != nil || len(r.Broken) > 0 {
		t.Fatal(err, r.Broken)
	}
	got, why := map[evctl.Position]string{}, map[evctl.Position]string{}
	note := func(at evctl.Position, answer, reason string) {
		at.Column = 0
		got[at], why[at] = got[at]+answer, reason
	}
	for _, a := range r.Safe {
		if a.Question == link.PublishQuestion {
			note(a.Position, "safe", a.Reason)
		}
	}
	for _, f := range r.Findings {
		switch {
		case f.Rule == "lint/dual-write" || f.Rule == "lint/publish-in-tx":
			note(f.Position, "unsafe", f.Message)
		case f.Rule == "lint/undecided" && f.Path == string(link.PublishQuestion):
			note(f.Position, "undecided", f.Message)
		}
	}
	for _, f := range archive.Files {
		for i, line := range strings.Split(string(f.Data), "\n") {
			at := evctl.Position{File: f.Name, Line: i + 1}
			if _, want, _ := strings.Cut(line, "// "); got[at] != want {
				t.Errorf("%s: got %q, want %q: %s", at, got[at], want, why[at])
			}
		}
	}
}
