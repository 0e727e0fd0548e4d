// Package corpus reads the collections of cases that tests measure against. The collections are
// not part of the repository: the variable EVCTL_CORPUS names their folder.
package corpus

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"testing"
)

// Lines returns the lines of a file of the corpus, and decompresses a file named *.gz.
// Without EVCTL_CORPUS the test is skipped. With it, a missing or empty file fails the test.
func Lines(t testing.TB, name string) [][]byte {
	t.Helper()
	dir := os.Getenv("EVCTL_CORPUS")
	if dir == "" {
		t.Skip("no corpus: set EVCTL_CORPUS to the absolute path of its folder")
	}
	text, err := read(filepath.Join(dir, name))
	if text = bytes.TrimSpace(text); err != nil || len(text) == 0 {
		t.Fatalf("EVCTL_CORPUS is %s, and %s is empty or unreadable there: %v", dir, name, err)
	}
	return bytes.Split(text, []byte("\n"))
}

// Values returns the [Lines] of a file, each decoded from JSON.
func Values[T any](t testing.TB, name string) []T {
	t.Helper()
	lines := Lines(t, name)
	values := make([]T, len(lines))
	for i, line := range lines {
		if err := json.Unmarshal(line, &values[i]); err != nil {
			t.Fatalf("%s:%d: %v", name, i+1, err)
		}
	}
	return values
}

func read(file string) ([]byte, error) {
	text, err := os.ReadFile(file)
	if err != nil || filepath.Ext(file) != ".gz" {
		return text, err
	}
	unzipped, err := gzip.NewReader(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(unzipped)
}
