// Package syntaxtest parses Python sources for tests.
package syntaxtest

import (
	"io/fs"
	"os"
	"os/exec"
	"testing"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// NeedPython skips the test on a machine without Python.
func NeedPython(t testing.TB) {
	t.Helper()
	if _, err := exec.LookPath("python3"); err != nil && os.Getenv("EVCTL_PYTHON") == "" {
		t.Skip("needs python3")
	}
}

// Parse returns the files that lint reads.
func Parse(t testing.TB, fsys fs.FS) []*syntax.File {
	t.Helper()
	NeedPython(t)
	sources, err := syntax.Find(fsys)
	if err != nil {
		t.Fatal(err)
	}
	files, err := syntax.Parse(t.Context(), fsys, sources.Product, syntax.Options{LeftOut: sources.LeftOut})
	if err != nil {
		t.Fatal(err)
	}
	return files
}
