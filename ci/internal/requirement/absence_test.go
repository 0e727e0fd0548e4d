package requirement_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/standard"
)

// A shop is a service with a POST that takes no key, and with the given additions.
type shop struct{ spec, path, file, text string }

func (s shop) check(t *testing.T) contracts.Result {
	t.Helper()
	files := fstest.MapFS{
		"shop/contract.yaml": {Data: []byte("apiVersion: evctl/v1\nkind: Service\nmetadata: {name: shop, owner: me}\nspec:\n  openapi: api.yaml\n  " + s.spec)},
		"shop/api.yaml":      {Data: []byte("openapi: 3.0.3\ninfo: {title: shop, version: '1'}\npaths:\n  /pay: {post: {operationId: pay}}\n  " + s.path)},
	}
	if s.file != "" {
		files[s.file] = &fstest.MapFile{Data: []byte(s.text)}
	}
	result, err := contracts.Check(t.Context(), files, contracts.Options{Globs: []string{"shop/contract.yaml"}})
	if err != nil || len(result.Services) != 1 {
		t.Fatal(err, result.Invalid)
	}
	return result
}

func TestAbsenceFailsRequirements(t *testing.T) {
	const header = "/b: {post: {parameters: [{in: header, name: %s}]}}"
	for name, test := range map[string]struct {
		shop
		fails []int
	}{
		"no key and no metrics":      {fails: []int{1, 2, 3, 7}},
		"an optional key":            {shop: shop{path: fmt.Sprintf(header, "Idempotency-Key")}, fails: []int{1, 7}},
		"a misnamed key":             {shop: shop{path: fmt.Sprintf(header, "X-Idempotency-Key")}, fails: []int{1, 7}},
		"a natural key":              {shop: shop{path: "/b: {post: {operationId: b}}", spec: "operations: {b: {idempotency: {mode: natural_key, column: t.id}}}"}, fails: []int{1, 7}},
		"operations are missing":     {shop: shop{spec: "incomplete: [operations]"}, fails: []int{1, 7}},
		"no operation needs a key":   {shop: shop{spec: "operations: {pay: {idempotency: {mode: none}}}"}, fails: []int{7}},
		"the code names a metric":    {shop: shop{file: "shop/app.py", text: `Counter("idempotency.replay")`}, fails: []int{1, 2, 3}},
		"the library":                {shop: shop{file: "shop/main.go", text: `import "github.com/evctl/evctl/pavedroad/idempotency"`}, fails: []int{1, 2, 3}},
		"a document names a metric":  {shop: shop{file: "shop/README.md", text: "idempotency.replay_total"}, fails: []int{1, 2, 3, 7}},
		"a neighbour names a metric": {shop: shop{file: "bank/app.py", text: "idempotency.replay_total"}, fails: []int{1, 2, 3, 7}},
	} {
		var fails []int
		for i, r := range requirement.Assess(test.check(t).Services[0].Verdicts).Requirements {
			if r.State == standard.Fails {
				fails = append(fails, i+1)
			}
		}
		if !slices.Equal(fails, test.fails) {
			t.Errorf("%s: requirements %v fail, want %v", name, fails, test.fails)
		}
	}
}

func TestAbsenceIsOneStepAndNoFinding(t *testing.T) {
	result := shop{}.check(t)
	if found := result.Findings(); len(found) != 1 || found[0].Rule != "rfc/key-001" {
		t.Errorf("got %v, want only the missing header", found)
	}
	verdicts := result.Services[0].Verdicts
	var actions []string
	for _, step := range requirement.Steps(verdicts, requirement.Assess(verdicts)) {
		if !strings.HasPrefix(step.Clause, "RTY-") {
			actions = append(actions, requirement.Action(step.State, step.Clause, step.Test))
		}
	}
	if want := []string{"Fix KEY-001", "Fix OBS-001"}; !slices.Equal(actions, want) {
		t.Errorf("got the steps %q, want %q", actions, want)
	}
}
