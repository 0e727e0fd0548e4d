package contracts_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/devtools/gittest"
	"github.com/evctl/evctl/internal/rfc/evidence"
)

// The writer and the reader of an evidence file agree on what the service is.
func TestAPassEndsWithAChange(t *testing.T) {
	const contract = `{apiVersion: evctl/v1, kind: Service, metadata: {name: pay, owner: me},
  spec: {stores: {db: {engine: postgres, migrations: ../db}}, consumes: [{topic: orders, fullReplayTest: {evidence: replay.json}}]}}`
	for changed, want := range map[string]verdict.Outcome{
		"pay/application.yaml": verdict.NotProven, "pay/requirements.txt": verdict.NotProven, "pay/contract.yaml": verdict.NotProven,
		"db/2.sql": verdict.NotProven, "uv.lock": verdict.NotProven,
		"pay/env/lib.py": verdict.Pass, "pay/test_main.py": verdict.Pass, "other/main.py": verdict.Pass,
	} {
		root := t.TempDir()
		write := func(name, text string) {
			name = filepath.Join(root, name)
			if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text), 0o644)); err != nil {
				t.Fatal(err)
			}
		}
		for name, text := range map[string]string{".gitignore": "env/", "pay/contract.yaml": contract, "pay/main.py": "a", "pay/requirements.txt": "keys", "db/1.sql": "--"} {
			write(name, text)
		}
		passed := evidence.File{Kind: evidence.FullReplay, Inputs: []string{"../db"}, Results: []evidence.Result{{Clause: "CON-011", Item: "orders", Outcome: evidence.Pass}}}
		if err := errors.Join(exec.Command("git", "init", "-q", root).Run(), evidence.Write(t.Context(), root+"/pay/replay.json", root+"/pay", passed)); err != nil {
			t.Fatal(err)
		}
		write(changed, contract+"\n# changed")
		result, err := contracts.Check(t.Context(), os.DirFS(root), contracts.Options{Globs: []string{"pay/contract.yaml"}, Root: root, Now: time.Now()})
		if err != nil || len(result.Services) != 1 {
			t.Fatalf("got %+v, %v", result, err)
		}
		for _, v := range result.Services[0].Verdicts {
			if v.Clause == "CON-011" && v.Outcome != want {
				t.Errorf("after a change of %s: %s, want %s: %s", changed, v.Outcome, want, v.Message)
			}
		}
	}
}

func TestAPassEndsWithWhatOnlyGitTells(t *testing.T) {
	s := gittest.New(t)
	s.Repo("lib")
	s.Commit("lib", "keys.py", "a")
	s.Repo("r")
	s.Commit("r", "main.py", "a", "contract.yaml", `{apiVersion: evctl/v1, kind: Service, metadata: {name: pay, owner: me},
  spec: {consumes: [{topic: orders, fullReplayTest: {evidence: replay.json}}]}}`)
	want := func(after, repo string, want verdict.Outcome) {
		t.Helper()
		result, err := contracts.Check(t.Context(), os.DirFS(s.Path(repo)), contracts.Options{Globs: []string{"contract.yaml"}, Root: s.Path(repo), Now: time.Now()})
		if got := outcomes(result, "CON-011")["orders"]; err != nil || got.Outcome != want {
			t.Errorf("after %s: %s, want %s: %s, %v", after, got.Outcome, want, got.Message, err)
		}
	}
	test := func() {
		passed := evidence.File{Kind: evidence.FullReplay, Results: []evidence.Result{{Clause: "CON-011", Item: "orders", Outcome: evidence.Pass}}}
		if err := evidence.Write(t.Context(), s.Path("r", "replay.json"), s.Path("r"), passed); err != nil {
			t.Fatal(err)
		}
	}
	test()
	s.Write("r", "bin/server", "\x7fELF\x00")
	want("a build", "r", verdict.Pass)
	s.Commit("r")
	want("a committed binary", "r", verdict.NotProven)
	test()
	s.Git("r", "submodule", "-q", "add", s.Path("lib"), "libs/keys")
	want("a new submodule", "r", verdict.NotProven)
	test()
	s.Commit("r")
	s.Git(".", "clone", "-q", "r", "clone")
	want("a clone without the submodule", "clone", verdict.Pass)
	evidence.TreeOf(t.Context(), s.Path("r"), os.DirFS(s.Path("r"))).About(t.Context(), evidence.Run{File: "replay.json"}, func(commit evidence.Tree) {
		if state, err := commit.State(".", nil); state["libs"] == "" || state["bin"] == "" {
			t.Errorf("the commit has the state %v, %v", state, err)
		}
	})
	s.Commit("r/libs/keys", "keys.py", "b")
	want("a moved submodule", "r", verdict.NotProven)
}
