package propose_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/internal/app/propose"
	"github.com/evctl/evctl/internal/devtools/ruletest"
)

// Each archive is a repository, and its file want holds the contracts from metadata on, and the notes.
func TestContracts(t *testing.T) {
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOWORK", "off")
	t.Setenv("EVCTL_CACHE", "off")
	archives, _ := filepath.Glob("testdata/*.txtar")
	for _, file := range archives {
		t.Run(filepath.Base(file), func(t *testing.T) {
			archive, err := txtar.ParseFile(file)
			if err != nil {
				t.Fatal(err)
			}
			files, err := txtar.FS(archive)
			if err != nil {
				t.Fatal(err)
			}
			dir, err := filepath.EvalSymlinks(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			dir = filepath.Join(dir, "shop")
			if err := os.CopyFS(dir, files); err != nil {
				t.Fatal(err)
			}
			r, err := propose.Contracts(t.Context(), dir, os.DirFS(dir), func(string) string { return "@team" })
			if err != nil {
				t.Fatal(err)
			}
			var got strings.Builder
			for _, c := range r.Contracts {
				_, text, _ := strings.Cut(c.Text, "kind: Service\n")
				fmt.Fprintf(&got, "%s: %s\n%s", c.Path, c.Summary, text)
			}
			for _, n := range r.Notes {
				why, _, _ := strings.Cut(n.Why, ": ") // what follows may come from the go command
				fmt.Fprintf(&got, "note %s: %s\n", n.Path, why)
			}
			fmt.Fprintf(&got, "topics: %q\n", r.Topics)
			ruletest.Compare(t, archive, "want", got.String())
			if ruletest.Update() {
				if err := os.WriteFile(file, txtar.Format(archive), 0o644); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}
