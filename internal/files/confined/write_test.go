package confined_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/evctl/evctl/internal/files/confined"
)

func TestWriteFileStaysInTheWorkTree(t *testing.T) {
	repository, outside := t.TempDir(), t.TempDir()
	if err := os.Mkdir(filepath.Join(repository, ".git"), 0o755); err != nil {
		t.Fatal(err)
	}
	files := confined.Dir(repository)
	if err := files.WriteFile("evidence/probe.json", []byte("{}")); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(filepath.Join(repository, "evidence/probe.json")); string(text) != "{}" {
		t.Errorf("got %q, %v", text, err)
	}
	for link, target := range map[string]string{"out": outside, "private": ".git"} {
		if err := os.Symlink(target, filepath.Join(repository, link)); err != nil {
			t.Fatal(err)
		}
		if err := files.WriteFile(link+"/probe.json", nil); !confined.Refused(err) {
			t.Errorf("a write through the link to %s: got %v, want a refusal", target, err)
		}
	}
}
