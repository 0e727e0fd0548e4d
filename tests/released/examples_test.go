package released

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/services/live"
)

// workspace makes the services in dir use the library of this checkout, and returns their
// folders, each a git repository. The evidence covers go.mod, so go.work does the replacing.
func workspace(t *testing.T, dir string) (services []string) {
	for _, file := range must(filepath.Glob(filepath.Join(dir, "*", "go.mod"))) {
		service := filepath.Dir(file)
		run(t, service, "git", "init", "-q", "-b", "main")
		run(t, service, "git", "add", "-A")
		run(t, service, "git", "commit", "-q", "-m", "one")
		services = append(services, service)
	}
	root := must(filepath.Abs("../.."))
	run(t, dir, append([]string{"go", "work", "init"}, services...)...)
	run(t, dir, "go", "work", "edit", "-replace", "github.com/evctl/evctl="+root)
	sums := slices.Concat(must(os.ReadFile(filepath.Join(dir, "go.sum"))), must(os.ReadFile(filepath.Join(root, "go.sum"))))
	check(t, os.WriteFile(filepath.Join(dir, "go.work.sum"), sums, 0o644))
	for _, service := range services { // evctl downloads nothing, and the release names older versions than this checkout
		run(t, service, "go", "list", "-deps", "./...")
	}
	return services
}

// testService runs the tests of a service, which write its evidence of inboxtest. It leaves out
// the test that asks for the library's migrations in db/, since the service must work without newer ones.
func testService(t *testing.T, dir string) {
	out := run(t, dir, "env", "DATABASE_URL="+pgtest.Shared(t).Database(t), "go", "test", "-count=1", "-vet=off", "-v", "-skip=^TestLibraryMigrationsAreCurrent$", "./...")
	if bytes.Contains(out, []byte("--- SKIP")) || !bytes.Contains(out, []byte("--- PASS")) {
		t.Errorf("want tests, and none skipped:\n%s", out)
	}
}

func TestExampleServices(t *testing.T) {
	eachRelease(t, "examples.txtar", func(t *testing.T, file string) {
		dir := t.TempDir()
		check(t, unpack(file, dir))
		for _, service := range workspace(t, dir) {
			t.Run("evidence of "+filepath.Base(service), func(t *testing.T) { testEvidence(t, service) })
			if _, err := os.Stat(filepath.Join(service, "probe")); err == nil {
				t.Run("probe plan of "+filepath.Base(service), func(t *testing.T) { testProbePlan(t, service) })
			}
			t.Run("tests of "+filepath.Base(service), func(t *testing.T) { testService(t, service) })
		}
		t.Run("live", func(t *testing.T) { testLive(t, dir) })
	})
}

// testLive runs the services on PostgreSQL and Kafka, and kills a handler and the relays.
func testLive(t *testing.T, dir string) {
	options := live.Options{Examples: dir, Bin: t.TempDir(), WithoutAdmin: true}
	check(t, live.Build(t.Context(), options.Examples, options.Bin))
	system, err := live.Start(t.Context(), options)
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip(err)
	}
	check(t, err)
	defer system.Close()
	client, err := system.NewClient(t.Context())
	check(t, err)
	var story strings.Builder
	report, err := system.Demo(t.Context(), client, &story)
	check(t, err)
	if report.Err() != nil || report.Duplicates < 2 {
		t.Errorf("want no fault, and a duplicate on each topic:\n%s%s", &story, report)
	}
}

// testProbePlan checks that the probe reads a contract's probe block, and plans the operations of the evidence.
func testProbePlan(t *testing.T, dir string) {
	var evidence struct{ Results []struct{ Item string } }
	check(t, json.Unmarshal(must(os.ReadFile(filepath.Join(dir, "evidence", "probe.json"))), &evidence))
	plan := run(t, dir, "env", "FIRST_TOKEN=first", "SECOND_TOKEN=second", binary, "probe", "http://127.0.0.1:8080", "--plan", "-f", "json")
	for _, r := range evidence.Results {
		isOperation := r.Item != filepath.Base(dir) // other results are about the whole service
		if isOperation && !bytes.Contains(plan, []byte(`"`+r.Item+`"`)) {
			t.Fatalf("the plan lacks %s:\n%s", r.Item, plan)
		}
	}
}

// testEvidence checks that each stored pass proves its clause, until the source changes.
func testEvidence(t *testing.T, dir string) {
	var passed []string
	for _, file := range must(filepath.Glob(filepath.Join(dir, "evidence", "*.json"))) {
		var evidence struct {
			Results []struct{ Clause, Outcome string }
		}
		check(t, json.Unmarshal(must(os.ReadFile(file)), &evidence))
		for _, r := range evidence.Results {
			readFromCode := r.Clause == "DRV-001" // in a Go service, lint gives this verdict
			if r.Outcome == "pass" && !readFromCode {
				passed = append(passed, r.Clause)
			}
		}
	}
	slices.Sort(passed)
	if got := provenClauses(t, dir); len(passed) == 0 || !slices.Equal(got, passed) {
		t.Errorf("%v are proven, want %v", got, passed)
	}
	change := filepath.Join(dir, "change.js")
	check(t, os.WriteFile(change, []byte("1\n"), 0o644))
	defer os.Remove(change)
	if got := provenClauses(t, dir); len(got) > 0 {
		t.Errorf("%v are proven after a change of the source", got)
	}
}

// provenClauses returns the clause of each proven verdict of evctl rfc, sorted.
func provenClauses(t *testing.T, dir string) (ids []string) {
	var report struct {
		Clauses []struct {
			ID       string
			Verdicts []struct{ Basis string }
		}
	}
	cache := cmp.Or(os.Getenv("EVCTL_CACHE"), dir+".cache") // the services of all releases share the library's entries
	check(t, json.Unmarshal(run(t, dir, "env", "EVCTL_CACHE="+cache, binary, "rfc", "--fail-on", "never", "-f", "json"), &report))
	for _, c := range report.Clauses {
		for _, v := range c.Verdicts {
			if v.Basis == "proven" {
				ids = append(ids, c.ID)
			}
		}
	}
	slices.Sort(ids)
	return ids
}
