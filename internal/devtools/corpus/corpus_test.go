package corpus

import (
	"bytes"
	"compress/gzip"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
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

func TestOnlyTheGateKnowsWhereTheCorpusIs(t *testing.T) {
	const root, self = "../../..", "internal/devtools/corpus"
	// A schema may refer to a file in a folder of this name.
	folder := regexp.MustCompile(`\.\./shared\b(/[\w.]+\.json\b)?|"\.\.", *"shared"|shared/corpus`)
	out, err := exec.Command("git", "-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard").Output()
	if err != nil {
		t.Skipf("needs a git checkout: %v", err)
	}
	var naming []string
	for file := range strings.SplitSeq(string(out), "\x00") {
		text, err := os.ReadFile(filepath.Join(root, file))
		if err != nil || path.Dir(file) == self { // a file may be deleted and not yet staged
			continue
		}
		for line := range bytes.Lines(text) {
			if !bytes.Contains(line, []byte("shared")) { // much faster than the pattern
				continue
			}
			if slices.ContainsFunc(folder.FindAllSubmatch(line, -1), func(match [][]byte) bool { return match[1] == nil }) {
				naming = append(naming, file)
				break
			}
		}
		if path.Ext(file) == ".go" && bytes.Contains(text, []byte(`"EVCTL_CORPUS"`)) {
			t.Errorf("%s reads EVCTL_CORPUS: call package corpus", file)
		}
	}
	if !slices.Equal(naming, []string{".ci/run"}) {
		t.Errorf("%v name the folder of the corpus; only .ci/run may, to set EVCTL_CORPUS", naming)
	}
}
