package ci

import (
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/devtools/ruletest"
	"github.com/evctl/evctl/internal/devtools/sample"
	"github.com/evctl/evctl/internal/files/diskcache"
)

// Each incident is a pull request that one of its rules stops, and its correction passes.
// The service is contracts/testdata/orders with the files below service/ in the archive.
func TestIncidents(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/incidents.txtar")
	if err != nil {
		t.Fatal(err)
	}
	service, example := map[string]string{}, os.DirFS("../contracts/testdata/orders")
	if err := fs.WalkDir(example, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && name != exceptionsFile {
			text, err := fs.ReadFile(example, name)
			service[name] = strings.Replace(string(text), "  waivers: [EX-2026-001]\n", "", 1)
			return err
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	incidents := slices.DeleteFunc(archive.Files, func(f txtar.File) bool {
		name, isService := strings.CutPrefix(f.Name, "service/")
		if isService {
			service[name] = string(f.Data)
		}
		return isService
	})
	cache := diskcache.Open(t.TempDir(), 64<<20)
	cached := func(o *Options) { o.Cache = cache }
	r := newRepo(t).commit(changes(nil, service)...)
	if out := r.must(all, cached); code(out, nil) != ExitClean {
		t.Fatalf("the service fails without an incident: %v", failing(out.Findings, evctl.Error))
	}
	for _, incident := range sample.Of(incidents) {
		name, rules, _ := strings.Cut(incident.Name, ": ")
		t.Run(name, func(t *testing.T) {
			r := &repo{t, r.root}
			fault, correction, own := strings.Cut(string(incident.Data), "corrected:\n")
			broken := edited(t, service, fault)
			r.git("checkout", "-q", "-B", "incident", "main")
			out := r.commit(changes(service, broken)...).must(cached)
			least, exit := evctl.Error, ExitFindings
			if strings.HasSuffix(rules, " warns") {
				least, exit = evctl.Warning, ExitClean
			}
			got := failing(out.Findings, least)
			if code(out, nil) != exit || !slices.ContainsFunc(got, func(f string) bool { return slices.Contains(strings.Fields(rules), strings.Fields(f)[0]) }) {
				t.Errorf("exit %d, want %s among %q", code(out, nil), rules, failing(out.Findings, evctl.Warning))
			}
			for _, f := range out.Findings {
				if finding.Family(f) == "lint" && !ruletest.ConstantMessages() && slices.ContainsFunc(out.Findings, func(g evctl.Finding) bool {
					return finding.Family(g) == "rfc" && strings.HasPrefix(g.Message, f.Message)
				}) {
					t.Errorf("%s is reported twice: %s", f.Rule, f.Message)
				}
			}
			base := "incident"
			if own {
				base = "main"
			}
			r.git("checkout", "-q", "-B", "corrected", "incident")
			if out := r.commit(changes(broken, edited(t, service, correction))...).must(cached, against(base)); code(out, nil) != ExitClean {
				t.Errorf("the correction fails: %q", failing(out.Findings, evctl.Error))
			}
		})
	}
}

func failing(findings []evctl.Finding, least evctl.Severity) (out []string) {
	for _, f := range findings {
		if !f.Waived() && f.Severity >= least {
			out = append(out, f.Rule+" "+f.Message)
		}
	}
	return out
}

// edited applies lines of the form "FILE: OLD => NEW", in which \n is a line break.
// Without OLD, the text is appended.
func edited(t *testing.T, files map[string]string, edits string) map[string]string {
	files = maps.Clone(files)
	for line := range strings.Lines(edits) {
		file, edit, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ":")
		old, text, _ := strings.Cut(strings.ReplaceAll(edit, `\n`, "\n"), " =>")
		old, text = strings.TrimPrefix(old, " "), strings.TrimPrefix(text, " ")
		switch {
		case old == "":
			files[file] += text + "\n"
		case !strings.Contains(files[file], old):
			t.Fatalf("%s does not contain %q", file, old)
		default:
			files[file] = strings.Replace(files[file], old, text, 1)
		}
	}
	return files
}

// changes returns what repo.write needs to get from one state to another.
func changes(from, to map[string]string) (files []string) {
	for _, name := range change.Union(slices.Sorted(maps.Keys(from)), slices.Sorted(maps.Keys(to))) {
		if from[name] != to[name] {
			files = append(files, name, to[name])
		}
	}
	return files
}
