package payloads_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/registry/dir"
)

// check returns the results for the module in a folder, with the schemas below it.
func check(t *testing.T, o lint.Options) (found []codefacts.Payload, results []payloads.Result) {
	t.Helper()
	o.Env, o.Messages = []string{"GOWORK=off"}, true
	r, err := lint.Run(t.Context(), o)
	if err != nil || len(r.Broken)+len(r.Missing) > 0 {
		t.Fatalf("analyse %s: %v %v %v", o.Root, err, r.Broken, r.Missing)
	}
	registry, err := dir.Open(os.DirFS(o.Root), dir.Layout{Name: "events", Dir: "schemas"})
	if err != nil {
		t.Fatal(err)
	}
	checker := payloads.New(&sources.Catalog{Registry: registry}, evctl.Semantics{})
	found = slices.DeleteFunc(codefacts.Open(r.Facts).Payloads, func(p codefacts.Payload) bool { return p.EnvelopeOnly })
	for _, p := range found {
		results = append(results, checker.Check(t.Context(), p))
	}
	return found, results
}

func unpack(t *testing.T, archive *txtar.Archive) string {
	files, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	return root
}

// A comment "want WORD …" lists what its line must get: safe, undecided, or the kind of each error.
func TestForms(t *testing.T) {
	for _, name := range []string{"forms", "dependency", "messages", "outbox"} {
		t.Run(name, func(t *testing.T) { testForms(t, "testdata/"+name+".txtar") })
	}
}

func testForms(t *testing.T, file string) {
	archive, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	got, messages := map[string][]string{}, map[string][]string{}
	note := func(at evctl.Position, word, message string) {
		line := fmt.Sprintf("%s:%d", at.File, at.Line)
		got[line], messages[line] = append(got[line], word), append(messages[line], message)
	}
	found, results := check(t, lint.Options{Root: unpack(t, archive), NoCache: true})
	for i, r := range results {
		if r.Proof != "" {
			note(found[i].Position, "safe", r.Proof)
		}
		for _, f := range r.Findings {
			word, _, _ := strings.Cut(f.Key, " ")
			if f.Rule == "lint/undecided" {
				word = "undecided"
			}
			note(f.Position, word, f.Message)
		}
	}
	for _, f := range archive.Files {
		for i, text := range strings.Split(string(f.Data), "\n") {
			line := fmt.Sprintf("%s:%d", f.Name, i+1)
			_, want, _ := strings.Cut(text, "// want ")
			if words := strings.Join(slices.Compact(slices.Sorted(slices.Values(got[line]))), " "); words != want {
				t.Errorf("%s: %s\n\tgot %q: %q", line, strings.TrimSpace(text), words, messages[line])
			}
		}
	}
}

func TestEachRenamedTagOfTheExamplesIsFound(t *testing.T) {
	for name, tags := range map[string]int{"orders": 6, "ledger": 5, "fulfillment": 3, "billing": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			root, err := filepath.Abs("../../../examples/" + name)
			if err != nil {
				t.Fatal(err)
			}
			found, results := check(t, lint.Options{Root: root, NoCache: true})
			fields := map[evctl.Position]bool{}
			for i, p := range found {
				if results[i].Proof == "" {
					t.Errorf("%s is not proved: %v", p.Position, results[i].Findings)
				}
				shape, _ := p.Resolve(p.Shape)
				for _, f := range shape.Fields {
					fields[f.Position] = true
				}
			}
			if len(fields) != tags {
				t.Errorf("found %d fields of payloads, want %d", len(fields), tags)
			}
			// One run analyses a copy of the package for each tag.
			sources, _ := filepath.Glob(filepath.Join(root, "*.go"))
			overlay := map[string][]byte{}
			var renamed []evctl.Position
			for at := range fields {
				folder := fmt.Sprint("copy", len(renamed))
				for _, file := range sources {
					text, err := os.ReadFile(file)
					if err != nil {
						t.Fatal(err)
					}
					lines := strings.Split(strings.ReplaceAll(string(text), "//go:embed", "//"), "\n")
					if filepath.Base(file) == at.File {
						lines[at.Line-1] = regexp.MustCompile(`json:"\w+`).ReplaceAllString(lines[at.Line-1], "${0}_x")
					}
					overlay[filepath.Join(root, folder, filepath.Base(file))] = []byte(strings.Join(lines, "\n"))
				}
				at.File = folder + "/" + at.File
				renamed = append(renamed, at)
			}
			_, results = check(t, lint.Options{Root: root, NoCache: true, Overlay: overlay})
			for _, at := range renamed {
				if !slices.ContainsFunc(results, func(r payloads.Result) bool {
					return slices.ContainsFunc(r.Findings, func(f evctl.Finding) bool { return f.Position == at && f.Severity == evctl.Error })
				}) {
					t.Errorf("the tag renamed at %s is not found", at)
				}
			}
		})
	}
}
