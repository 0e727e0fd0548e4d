package ci

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/internal/app/propose"
	"github.com/evctl/evctl/internal/devtools/ruletest"
	"github.com/evctl/evctl/lint"
)

const libraryArchive = "testdata/library.txtar"

// libraryModule returns a repository whose module depends on this one, and the archive's service.
func libraryModule(t *testing.T) (*repo, *txtar.Archive, map[string]string) {
	archive, err := txtar.ParseFile(libraryArchive)
	if err != nil {
		t.Fatal(err)
	}
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	own := &repo{t, root}
	module := strings.Replace(own.read("go.mod"), "module github.com/evctl/evctl", "module example.com/shop", 1) +
		fmt.Sprintf("require github.com/evctl/evctl v0.0.0\nreplace github.com/evctl/evctl => %q\n", root)
	service := map[string]string{}
	for _, f := range archive.Files {
		if name, ok := strings.CutPrefix(f.Name, "service/"); ok {
			service[name] = string(f.Data)
		}
	}
	t.Setenv("GOWORK", "off")
	return newRepo(t).write("go.mod", module, "go.sum", own.read("go.sum")), archive, service
}

// Lint and the RFC rules judge right and wrong uses of the real library. All variants are
// services of one module, so that the library is loaded once.
func TestLibrary(t *testing.T) {
	r, archive, service := libraryModule(t)
	r.write("evctl.yaml", "version: 1\ncontracts: ['*/contract.yaml']\norg: {topics: topics.yaml}\n", "topics.yaml",
		"apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {name: payments}\nspec: {config: {retention.ms: 604800000}}\n")
	for _, f := range archive.Files {
		if !strings.ContainsAny(f.Name, "/.") {
			for name, text := range edited(t, service, string(f.Data)) {
				r.write(f.Name+"/"+name, strings.Replace(text, "NAME", f.Name, 1))
			}
		}
	}
	got := map[string][]string{}
	linted, err := lint.Run(t.Context(), lint.Options{Root: r.root})
	if err != nil || len(linted.Broken) > 0 {
		t.Fatal(err, linted.Broken)
	}
	for _, f := range linted.Findings {
		name := path.Dir(f.Position.File)
		got[name] = append(got[name], f.Rule+": "+f.Message+"\n")
	}
	cfg, err := load(Options{Dir: r.root})
	if err != nil {
		t.Fatal(err)
	}
	result, err := Conformance(t.Context(), cfg, nil, false, now)
	if err != nil {
		t.Fatal(err)
	}
	clauses := strings.Fields("KEY-001 REC-001 REC-002 REC-005 REC-013 CON-002 CON-003 CON-004 DRV-001 DRV-005 OBS-001 OBX-001 REG-003 RLY-001 RLY-002 RLY-003 RTY-001")
	for _, s := range result.Services {
		for _, v := range s.Verdicts {
			if outcome := string(v.Outcome); slices.Contains(clauses, v.Clause) {
				if outcome == "pass" {
					outcome = string(v.Basis)
				}
				got[v.Service] = append(got[v.Service], fmt.Sprintf("%s %s: %s\n", v.Clause, outcome, strings.ReplaceAll(v.Message, "/"+v.Service+".", "/NAME.")))
			}
		}
	}
	for i, f := range archive.Files {
		name, ok := strings.CutSuffix(f.Name, ".want")
		if !ok {
			continue
		}
		if name != "right" {
			got[name] = slices.DeleteFunc(got[name], func(line string) bool { return slices.Contains(got["right"], line) })
		}
		text := strings.Join(got[name], "")
		if archive.Files[i].Data = []byte(text); text != string(f.Data) && !ruletest.Update() {
			t.Errorf("%s: got\n%swant\n%s", name, text, f.Data)
		}
	}
	if ruletest.Update() {
		if err := os.WriteFile(libraryArchive, txtar.Format(archive), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestLibraryContractIsInferred(t *testing.T) {
	r, _, service := libraryModule(t)
	r.write("main.go", service["main.go"])
	result, err := propose.Contracts(t.Context(), r.root, os.DirFS(r.root), func(string) string { return "team" })
	if err != nil || len(result.Contracts) != 1 {
		t.Fatal(result, err)
	}
	for _, want := range []string{
		`    "pavedroad": {engine: postgres}`,
		`    ttl: 72h`,
		`    record: {store: "pavedroad", table: "idempotency_keys"}`,
		`    "POST /pay": {}`,
		`    - {topic: "orders", via: outbox, store: "pavedroad", table: "outbox"}`,
		`    - {topic: "payments", dedupe: {mode: inbox, store: "pavedroad", table: "inbox", retention: 360h}}`,
	} {
		if text := result.Contracts[0].Text; !strings.Contains(text, "\n"+want) || strings.Contains(text, "TOPIC") {
			t.Fatalf("want %s, and nothing left open, in\n%s", want, text)
		}
	}
}
