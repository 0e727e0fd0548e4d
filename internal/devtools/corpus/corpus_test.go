package corpus

import (
	"bytes"
	"compress/gzip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
)

// An outcome is a test that records how it was ended.
type outcome struct {
	testing.TB
	end string
}

func (o *outcome) Skip(...any)           { o.end = "skipped"; runtime.Goexit() }
func (o *outcome) Fatalf(string, ...any) { o.end = "failed"; runtime.Goexit() }

func TestValues(t *testing.T) {
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	w.Write([]byte("1\n2\n"))
	w.Close()
	dir := t.TempDir()
	for name, text := range map[string]string{"plain": "1\n2\n", "whole.gz": zipped.String(), "cut.gz": zipped.String()[:zipped.Len()-4], "empty": "", "words": "one\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct{ dir, name, want string }{
		{dir, "plain", "read"}, {dir, "whole.gz", "read"}, {"", "plain", "skipped"},
		{dir, "missing", "failed"}, {dir, "cut.gz", "failed"}, {dir, "empty", "failed"}, {dir, "words", "failed"},
	} {
		t.Setenv("EVCTL_CORPUS", c.dir)
		o, done := &outcome{TB: t}, make(chan struct{})
		go func() {
			defer close(done)
			if slices.Equal(Values[int](o, c.name), []int{1, 2}) {
				o.end = "read"
			}
		}()
		if <-done; o.end != c.want {
			t.Errorf("%s in %q: got %q, want %s", c.name, c.dir, o.end, c.want)
		}
	}
}
