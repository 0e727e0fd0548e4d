package bundlefile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestRequireRefusesAnOversizedFile(t *testing.T) {
	folder := t.TempDir()
	file := filepath.Join(folder, "large.zip")
	if err := errors.Join(os.WriteFile(file, nil, 0o644), os.Truncate(file, maxBytes+1)); err != nil {
		t.Fatal(err)
	}
	if _, err := Require(os.DirFS(folder), "large.zip"); !errors.Is(err, errTooLarge) {
		t.Errorf("got %v, want %v", err, errTooLarge)
	}
}
