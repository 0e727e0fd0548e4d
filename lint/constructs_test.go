package lint_test

import (
	"os"
	"path"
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
	"github.com/evctl/evctl/lint/rules"
	"github.com/evctl/evctl/registry/dir"
)

// Each analysis decides each construct, and leaves undecided what the tracer cannot follow.
func TestConstructs(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/constructs.txtar")
	if err != nil {
		t.Fatal(err)
	}
	want := addConstructs(archive)
	files, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	root := t.TempDir()
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	r, err := lint.Run(t.Context(), lint.Options{Root: root, Env: []string{"GOWORK=off", "GOFLAGS="}, Messages: true, NoCache: true})
	if err != nil || len(r.Broken)+len(r.Missing) > 0 {
		t.Fatal(err, r.Broken, r.Missing)
	}
	registry, err := dir.Open(files, dir.Layout{Name: "events", Dir: "schemas"})
	if err != nil {
		t.Fatal(err)
	}
	got := map[string][]string{}
	note := func(at evctl.Position, answer string) {
		got[path.Dir(at.File)] = append(got[path.Dir(at.File)], answer)
	}
	checker := payloads.New(&sources.Catalog{Registry: registry}, evctl.Semantics{})
	for _, p := range codefacts.Open(r.Facts).Payloads {
		result := checker.Check(t.Context(), p)
		if r.Findings = append(r.Findings, result.Findings...); result.Proof != "" {
			note(p.Position, "safe")
		}
	}
	for _, f := range r.Findings {
		if f.Rule == rules.Undecided.ID {
			note(f.Position, "undecided")
		} else {
			note(f.Position, "reported")
		}
	}
	for _, a := range r.Safe {
		if !strings.Contains(a.Position.File, "/payload/") { // that is about the publish
			note(a.Position, "safe")
		}
	}
	for folder, answer := range want {
		all := strings.Join(slices.Compact(slices.Sorted(slices.Values(got[folder]))), " ")
		if !slices.Contains(strings.Split(answer, " or "), all) {
			t.Errorf("%s: got %q, want %q", folder, all, answer)
		}
	}
}

// addConstructs adds a package for each construct, analysis and form, and returns the right answer by folder.
func addConstructs(archive *txtar.Archive) map[string]string {
	want := map[string]string{}
	sources := slices.Clone(archive.Files)
	sink := regexp.MustCompile(`SINK\(([\w.]+)\)`)
	for _, analysis := range sources {
		name, ok := strings.CutPrefix(analysis.Name, "analyses/")
		if !ok {
			continue
		}
		lines := strings.Split(strings.TrimSpace(string(analysis.Data)), "\n")
		imports, declarations, _ := strings.Cut(strings.Join(lines[:len(lines)-1], "\n"), "\n)\n")
		for _, construct := range sources {
			answers := map[string]string{"faulty": "reported", "correct": "safe"}
			switch kind := path.Dir(construct.Name); {
			case kind == "unfollowed":
				answers = map[string]string{"faulty": "undecided or reported"}
			case kind != "constructs":
				continue
			case name == "lock": // the rule lists no safe calls
				answers["correct"] = ""
			}
			for form, answer := range answers {
				folder := path.Join("cases", name, path.Base(construct.Name), form)
				text := "package p\n" + imports + "\n)\n" + sink.ReplaceAllString(string(construct.Data), lines[len(lines)-1]) + declarations +
					"\nfunc Run(id string) error { return run(" + form + "(id)) }\n"
				archive.Files, want[folder] = append(archive.Files, txtar.File{Name: folder + "/p.go", Data: []byte(text)}), answer
			}
		}
	}
	return want
}
