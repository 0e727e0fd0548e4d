package dir

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

func TestConcurrentRetirementsAreAllKept(t *testing.T) {
	const writers = 16
	root := t.TempDir()
	folder := filepath.Join(root, filepath.FromSlash(events.root()), "order.paid")
	if err := os.MkdirAll(folder, 0o755); err != nil {
		t.Fatal(err)
	}
	for version := 1; version <= writers+1; version++ {
		if err := os.WriteFile(filepath.Join(folder, fmt.Sprint(version, ".json")), []byte("{}"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	var group sync.WaitGroup
	for version := 1; version <= writers; version++ {
		group.Go(func() {
			r, err := Open(os.DirFS(root), events)
			if err == nil {
				_, err = Retire(root, r, "order.paid", Retirement{Versions: []int{version}, Reason: "r", Evidence: "e"})
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	group.Wait()
	text, err := os.ReadFile(filepath.Join(folder, settingsName))
	if got := strings.Count(string(text), "- versions:"); err != nil || got != writers {
		t.Errorf("%d retirements, want %d: %v", got, writers, err)
	}
}

func TestLockOf100000Versions(t *testing.T) {
	const subjects = 100_000
	var text strings.Builder
	text.WriteString("subjects:\n")
	for i := range subjects {
		fmt.Fprintf(&text, "  \"s%d\":\n  - {version: 1, sha256: \"%064x\", blob: \"%040x\", commit: \"%040x\", path: \"s%d.json\"}\n", i, i, i, i, i)
	}
	var l lock
	if err := l.decode([]byte(text.String())); err != nil || len(l.Subjects) != subjects {
		t.Errorf("read %d subjects, want %d: %v", len(l.Subjects), subjects, err)
	}
}
