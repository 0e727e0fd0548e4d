package exceptions

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

func anyRule(name string) (string, bool) { return name, true }

func filingWith(reason string) Filing {
	return Filing{Rules: []string{"a/b"}, Match: Match{Subject: "x"}, Reason: reason, Owner: "@orders"}
}

func TestConcurrentChangesAreAllKept(t *testing.T) {
	const writers = 32
	path, today := filepath.Join(t.TempDir(), FileName), time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	var group sync.WaitGroup
	for range writers {
		group.Go(func() {
			id, err := Add(path, filingWith("later"), today, anyRule)
			if err == nil {
				_, err = Decide(path, id, Ruling{Decision: Approved, Approver: "@p", Approvers: []string{"@p"}}, today, anyRule)
			}
			if err == nil {
				_, err = Close(path, map[string]bool{id: true}, today, anyRule)
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	group.Wait()
	text, err := os.ReadFile(path)
	if got := strings.Count(string(text), "closed_at:"); err != nil || got != writers {
		t.Errorf("%d closed entries, want %d: %v", got, writers, err)
	}
	if files, _ := os.ReadDir(filepath.Dir(path)); len(files) != 1 {
		t.Errorf("the directory holds %v, want only the exceptions file", files)
	}
}

func TestPruneLargeFile(t *testing.T) {
	const entries = 5000
	var text strings.Builder
	text.WriteString("exceptions:\n")
	for i := range entries {
		fmt.Fprintf(&text, "- {id: EX-2024-%03d, rules: [a/b], match: {subject: x}, reason: %s, owner: o, filed_at: 2024-01-02, "+
			"decision: approved, decided_at: 2024-01-02, approver: p, expires_at: 2024-03-31}\n", i+1, strings.Repeat("r", yamldoc.MaxBytes/entries))
	}
	p := pruner{now: time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC), resolve: anyRule}
	out, pruned, err := p.prune("x.yaml", text.String())
	if closed := strings.Count(out, "closed_at: 2026-03-02}"); err != nil || len(pruned) != entries || closed != entries {
		t.Errorf("pruned %d and closed %d, want %d: %v", len(pruned), closed, entries, err)
	}
}

func TestAddRefusesUnreadableFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), FileName)
	_, err := Add(path, filingWith(strings.Repeat("r", yamldoc.MaxLargeBytes)), time.Now(), anyRule)
	if _, missing := os.Stat(path); err == nil || !strings.Contains(err.Error(), "over the limit") || missing == nil {
		t.Errorf("got %v, want the limit and no file", err)
	}
}

func TestAddReportsWriteFailure(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	_, err := Add(filepath.Join(t.TempDir(), "missing", FileName), filingWith("later"), time.Now(), anyRule)
	if _, ok := errors.AsType[*atomicfile.Error](err); !ok {
		t.Errorf("got %v, want a write failure", err)
	}
}
