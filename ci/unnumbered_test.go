package ci

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFindingNamesTheStateOfLatest(t *testing.T) {
	r, _ := play(t, map[string][]byte{
		"1/schemas/events/o/1.json":      []byte(`{"type": "object", "properties": {"a": {"type": "string"}}}`),
		"1/schemas/events/o/latest.json": []byte(`{"type": "object", "properties": {"a": {"type": "string"}, "b": {"type": "string"}}}`),
		"pr/schemas/events/o/2.json":     []byte(`{"type": "object", "properties": {"a": {"type": "string"}, "b": {"type": "integer"}}}`),
	})
	if found := r.must(only("compat")).Findings; len(found) == 0 || !strings.Contains(found[0].Message, "schemas/events/o/latest.json of commit") {
		t.Errorf("got %v, want a finding that names latest.json", found)
	}
}

func TestRestoredVersionNeedsNoHistory(t *testing.T) {
	r, commits := play(t, map[string][]byte{
		"1/schemas/events/o/1.json":  []byte(`{"type": "integer"}`),
		"1/schemas/events/p/1.json":  []byte(`{"type": "integer"}`),
		"2/schemas/events/o/1.json":  []byte("(deleted)\n"),
		"pr/schemas/events/o/1.json": []byte(`{"type": "string"}`),
	})
	for commit, step := range commits {
		if step == "2" { // as in a shallow clone of the base branch
			if err := os.WriteFile(filepath.Join(r.root, ".git", "shallow"), []byte(commit+"\n"), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	if got := outcome(t, r, "check", commits); got != "check: exit 0\n" {
		t.Errorf("got %s", got)
	}
}
