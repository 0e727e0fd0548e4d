package contracts_test

import (
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

func TestPanicOfLintConcernsAllServicesOfTheModule(t *testing.T) {
	files := fstest.MapFS{"shop/go.mod": {}, "tools/go.mod": {}}
	for _, name := range []string{"orders", "billing"} {
		files["shop/"+name+"/contract.yaml"] = &fstest.MapFile{Data: []byte(
			"apiVersion: evctl/v1\nkind: Service\nmetadata: {name: " + name + ", owner: b}\nspec: {publishes: [{topic: " + name + "}]}\n")}
	}
	for file, want := range map[string]verdict.Outcome{
		"shop/go.mod":      verdict.Inconclusive, // a rule
		"shop/store/a.go":  verdict.Inconclusive, // a shared package
		"shop/orders/a.go": verdict.Inconclusive,
		"tools/go.mod":     verdict.Pass,
	} {
		failure := evctl.Finding{Rule: "lint/undecided", Path: "internal-errors", Position: evctl.Position{File: file}}
		lint := &service.Lint{Folders: []string{"shop/orders", "shop/billing"}, Findings: []evctl.Finding{failure}}
		result, err := contracts.Check(t.Context(), files, contracts.Options{Globs: []string{"shop/*/contract.yaml"}, Lint: lint})
		if err != nil || len(result.Services) != 2 {
			t.Fatalf("%d services, error %v", len(result.Services), err)
		}
		for _, s := range result.Services {
			var got []verdict.Outcome
			for _, v := range s.Verdicts {
				if v.Clause == "OBX-001" {
					got = append(got, v.Outcome)
				}
			}
			if len(got) != 1 || got[0] != want {
				t.Errorf("a panic at %s gives %s %v, want %s", file, s.Name, got, want)
			}
		}
	}
}
