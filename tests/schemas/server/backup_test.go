package server

import (
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/evctl/evctl/internal/devtools/pgtest"
)

// TestBackupUnderLoad restores each kind of store into the other.
func TestBackupUnderLoad(t *testing.T) {
	t.Parallel()
	postgres := pgtest.Shared(t)
	t.Run("embedded", func(t *testing.T) { backUpUnderLoad(t, "--data="+t.TempDir(), "--store="+postgres.Database(t)) })
	t.Run("postgres", func(t *testing.T) { backUpUnderLoad(t, "--store="+postgres.Database(t), "--data="+t.TempDir()) })
}

func backUpUnderLoad(t *testing.T, source, target string) {
	h, file := new(history), filepath.Join(t.TempDir(), "backup")
	run := func(command, store string) {
		if out, err := exec.Command(binary, "registry", command, store, file).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
	}
	stop := h.load(t, cluster{serve(t, source)})
	h.await(t, 100)
	h.mu.Lock()
	before, deleted := slices.Clone(h.writes), maps.Clone(h.deleted)
	h.mu.Unlock()
	run("backup", source)
	h.await(t, 10)
	stop()
	run("restore", target)

	n := serve(t, target)
	stored, err := n.versions()
	if err != nil {
		t.Fatal(err)
	}
	highest := 0
	for _, w := range before {
		highest = max(highest, w.id)
	}
	for _, v := range stored {
		highest = max(highest, v.ID)
		if want := fmt.Sprint(v.Subject, " v", v.Version); labelOf(v.Schema) != want {
			t.Errorf("%s is %s", want, v.Schema)
		}
	}
	// Ids rise in the order of commits, so a snapshot has every write up to its highest id.
	h.writes = slices.DeleteFunc(h.writes, func(w write) bool { return w.id > highest })
	for subject := range h.deleted {
		h.deleted[subject] = deleted[subject]
	}
	n.must(h.register(n, "next", 1))
	h.verify(t, cluster{n})
}
