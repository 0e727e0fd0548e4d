package ci

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// Each case of the archive is a module with a contract. A comment "// METHOD PATH: VERDICT" in its
// code declares an operation that requires the key, and the verdict of KEY-001 about it.
func TestKeyOfRoutes(t *testing.T) {
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOWORK", "off")
	archive, err := txtar.ParseFile("testdata/routes.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	r := newRepo(t)
	if err := os.CopyFS(r.root, files); err != nil {
		t.Fatal(err)
	}
	want := map[string]string{}
	for _, f := range archive.Files {
		name, ok := strings.CutSuffix(f.Name, "/main.go")
		if !ok {
			continue
		}
		api := "openapi: 3.1.0\npaths:\n"
		for line := range strings.Lines(string(f.Data)) {
			_, comment, _ := strings.Cut(line, "// ")
			if operation, verdict, ok := strings.Cut(strings.TrimSpace(comment), ": "); ok {
				method, path, _ := strings.Cut(operation, " ")
				api += fmt.Sprintf("  '%s': {%s: {operationId: '%[1]s', parameters: [{name: Idempotency-Key, in: header, required: true}]}}\n", path, strings.ToLower(method))
				want[name+" "+path] = verdict
			}
		}
		r.write(name+"/api.yaml", api)
		r.write(name+"/contract.yaml", "apiVersion: evctl/v1\nkind: Service\nmetadata: {name: "+name+", owner: me}\nspec: {openapi: api.yaml}\n")
		r.write(name+"/go.mod", "module example.com/"+name+"\n"+string(archive.Comment))
	}
	result, err := Services(t.Context(), Options{Dir: r.root})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range result.Services {
		for _, v := range s.Verdicts {
			if item := v.Service + " " + v.Item; v.Clause == "KEY-001" {
				if got := strings.TrimSpace(string(v.Outcome) + " " + string(v.Basis)); got != want[item] {
					t.Errorf("%s: got %s (%s), want %q", item, got, v.Message, want[item])
				}
				delete(want, item)
			}
		}
	}
	if len(want) > 0 {
		t.Errorf("no verdict for %v", want)
	}
}
