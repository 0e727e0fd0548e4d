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
