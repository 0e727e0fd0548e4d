package lint_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/link"
)

func TestPublishesHaveAnswers(t *testing.T) {
	checkAnswers(t, "testdata/pairs.txtar", []link.Question{link.PublishQuestion}, "lint/dual-write", "lint/publish-in-tx")
}

func TestWritesInTransactionsHaveAnswers(t *testing.T) {
	checkAnswers(t, "testdata/transactions.txtar", []link.Question{link.OutboxQuestion, link.HandlerQuestion}, "lint/outbox-wrong-handle", "lint/dedup-not-atomic", "lint/refusal-commits-writes")
}

func TestHandlerWhoseInputChangesIsNotSafe(t *testing.T) {
	checkAnswers(t, "testdata/resumed.txtar", []link.Question{link.HandlerQuestion}, "lint/resume-changes-input")
}

// checkAnswers compares the answers to some questions with the comments of an archive. A finding of the rules is the answer "unsafe".
func checkAnswers(t *testing.T, file string, questions []link.Question, rules ...string) {
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOWORK", "off")
	dir := t.TempDir()
	archive := extractArchive(t, file, dir)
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
		if slices.Contains(questions, a.Question) {
			note(a.Position, "safe", a.Reason)
		}
	}
	for _, f := range r.Findings {
		switch {
		case slices.Contains(rules, f.Rule):
			note(f.Position, "unsafe", f.Message)
		case f.Rule == "lint/undecided" && slices.Contains(questions, link.Question(f.Path)):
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

// extractArchive writes the files of an archive to a folder.
func extractArchive(t *testing.T, file, dir string) *txtar.Archive {
	t.Helper()
	archive, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	files, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return archive
}
