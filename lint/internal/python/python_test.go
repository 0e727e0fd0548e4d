package python_test

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/python"
	"github.com/evctl/evctl/lint/internal/python/syntax/syntaxtest"
	"github.com/evctl/evctl/lint/link"
)

// wantPattern matches "# want KIND" and "# want KIND: text of the message or remedy".
// The kind is the severity of a dual write, or the name of another rule.
var wantPattern = regexp.MustCompile(`# want ([\w-]+)(?:: (.*))?`)

// TestArchives requires exactly the findings that the comments of each archive ask for.
// An archive's comment may have the lines "sink MATCH EFFECT" and "exclude FILE".
func TestArchives(t *testing.T) {
	syntaxtest.NeedPython(t)
	names, _ := filepath.Glob("testdata/*.txtar")
	for _, name := range names {
		t.Run(filepath.Base(name), func(t *testing.T) {
			files, o := readArchive(t, name)
			found := run(t, files, o).Findings
			for file, content := range files {
				for i, line := range strings.Split(string(content.Data), "\n") {
					want := wantPattern.FindStringSubmatch(line)
					if want == nil {
						continue
					}
					at := slices.IndexFunc(found, func(f evctl.Finding) bool {
						return f.Position.File == file && cmp.Or(f.Position.Line, 1) == i+1 && kindOf(f) == want[1] && strings.Contains(f.Message+" "+f.Remedy, want[2])
					})
					if at < 0 {
						t.Errorf("%s:%d: missing: %s", file, i+1, strings.TrimSpace(line))
						continue
					}
					found = slices.Delete(found, at, at+1)
				}
			}
			for _, f := range found {
				if f.Ignore == nil {
					t.Errorf("%s: unexpected %s: %s (%s)", f.Position, kindOf(f), f.Message, f.Remedy)
				}
			}
		})
	}
}

func kindOf(f evctl.Finding) string {
	switch {
	case f.Rule != "lint/dual-write":
		return strings.TrimPrefix(f.Rule, "lint/")
	case f.Severity == evctl.Error:
		return "error"
	}
	return "warning"
}

func readArchive(t *testing.T, name string) (fstest.MapFS, python.Options) {
	archive, err := txtar.ParseFile(name)
	if err != nil {
		t.Fatal(err)
	}
	files, excluded := fstest.MapFS{}, map[string]bool{}
	for _, f := range archive.Files {
		files[f.Name] = &fstest.MapFile{Data: f.Data}
	}
	o := python.Options{Confidence: link.Medium, Excludes: func(file string) bool { return excluded[file] }}
	for line := range strings.Lines(string(archive.Comment)) {
		switch words := strings.Fields(line); {
		case len(words) == 3 && words[0] == "sink":
			o.Sinks = append(o.Sinks, catalog.Sink{Match: words[1], Effect: words[2]})
		case len(words) == 2 && words[0] == "exclude":
			excluded[words[1]] = true
		}
	}
	return files, o
}

func run(t *testing.T, files fstest.MapFS, o python.Options) python.Result {
	r, err := python.Run(t.Context(), files, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestFingerprintsAreDistinctAndSurviveAnEdit(t *testing.T) {
	syntaxtest.NeedPython(t)
	files, o := readArchive(t, "testdata/verdicts.txtar")
	ids := func() (all []string) {
		for _, f := range run(t, files, o).Findings {
			if slices.Contains(all, f.ID()) {
				t.Errorf("%s repeats a fingerprint", f.Position)
			}
			all = append(all, f.ID())
		}
		return all
	}
	before := ids()
	for _, f := range files {
		f.Data = append([]byte("def added():\n    print()\n"), f.Data...)
	}
	if after := ids(); len(before) == 0 || !slices.Equal(before, after) {
		t.Errorf("before %v, after %v", before, after)
	}
}

func TestAFileWithAGapIsUnanalysed(t *testing.T) {
	syntaxtest.NeedPython(t)
	files, o := readArchive(t, "testdata/gaps.txtar")
	r := run(t, files, o)
	if !slices.Equal(r.Analysed, []string{"shop/__init__.py"}) || !slices.Equal(r.Unanalysed, []string{"shop/broken.py", "shop/views.py"}) {
		t.Errorf("analysed %v, unanalysed %v", r.Analysed, r.Unanalysed)
	}
}

func TestAMissingInterpreterIsOneWarning(t *testing.T) {
	t.Setenv("EVCTL_PYTHON", filepath.Join(t.TempDir(), "python3"))
	files, o := readArchive(t, "testdata/gaps.txtar")
	r := run(t, files, o)
	if len(r.Findings) != 1 || r.Findings[0].Severity != evctl.Warning || len(r.Analysed) != 0 || len(r.Unanalysed) != 3 {
		t.Errorf("got %+v", r)
	}
	o.Excludes = func(string) bool { return true }
	if r := run(t, files, o); len(r.Findings) != 0 {
		t.Errorf("excluded files need no interpreter, got %v", r.Findings)
	}
}
