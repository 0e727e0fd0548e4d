package lint_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/link"
)

// Each archive marks its findings with "// want RULE", and is run cold and from the cache.
func TestLibraries(t *testing.T) {
	names, _ := filepath.Glob("testdata/libraries/*.txtar")
	for _, name := range names {
		t.Run(filepath.Base(name), func(t *testing.T) {
			archive, dir := readArchive(t, name), t.TempDir()
			checkMarks(t, archive, dir)
			checkMarks(t, archive, dir)
		})
	}
}

func TestEditedDependencyIsReadAgain(t *testing.T) {
	archive, dir := readArchive(t, "testdata/libraries/dependencies.txtar"), t.TempDir()
	checkMarks(t, archive, dir)
	replace(archive, "Emit(subject string) {}", "Emit(subject string) { c.Tell(subject) }")
	replace(archive, `Emit("placed") // want undecided`, `Emit("placed") // want dual-write`)
	checkMarks(t, archive, dir)
}

func TestTooLargeDependencyIsUndecided(t *testing.T) {
	archive := readArchive(t, "testdata/libraries/dependencies.txtar")
	replace(archive, "package events\n", "package events\n"+strings.Repeat("// padding\n", 100_000))
	replace(archive, "Record(db, client) // want undecided", "Record(db, client)")
	replace(archive, "Record(db, client) // want dual-write", "Record(db, client) // want undecided")
	replace(archive, "Placed(client) // want dual-write", "Placed(client) // want undecided")
	checkMarks(t, archive, t.TempDir())
}

func readArchive(t *testing.T, name string) *txtar.Archive {
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOWORK", "off")
	t.Setenv("EVCTL_CACHE", t.TempDir())
	archive, err := txtar.ParseFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return archive
}

func replace(archive *txtar.Archive, old, with string) {
	for i, f := range archive.Files {
		archive.Files[i].Data = bytes.ReplaceAll(f.Data, []byte(old), []byte(with))
	}
}

func checkMarks(t *testing.T, archive *txtar.Archive, dir string) {
	t.Helper()
	var want []string
	for _, f := range archive.Files {
		name := filepath.Join(dir, f.Name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, f.Data, 0o644); err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(f.Data), "\n") {
			if _, rule, ok := strings.Cut(line, "// want "); ok {
				want = append(want, fmt.Sprintf("%s:%d lint/%s", f.Name, i+1, rule))
			}
		}
	}
	r, err := lint.Run(t.Context(), lint.Options{Root: dir, Confidence: link.Medium})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range r.Findings {
		got := fmt.Sprintf("%s:%d %s", f.Position.File, f.Position.Line, f.Rule)
		if i := slices.Index(want, got); i >= 0 {
			want = slices.Delete(want, i, i+1)
		} else if !bytes.Contains(archive.Comment, []byte("Unmarked: "+f.Rule)) {
			t.Errorf("unexpected %s: %s", got, f.Message)
		}
		for _, related := range f.Related {
			if strings.HasPrefix(related.Position.File, "vendor/") {
				t.Errorf("%s points into a dependency: %s", got, related.Position.File)
			}
		}
	}
	if len(want) > 0 {
		t.Errorf("missing %v", want)
	}
}
