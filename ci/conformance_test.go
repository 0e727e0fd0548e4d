package ci

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/diskcache"
)

func (r *repo) conformance(cache *diskcache.Cache) (services int) {
	r.t.Helper()
	cfg, err := load(Options{Dir: r.root})
	if err != nil {
		r.t.Fatal(err)
	}
	result, err := Services(r.t.Context(), Options{Config: cfg, Now: now, Cache: cache, Build: "test"})
	if err != nil {
		r.t.Fatal(err)
	}
	return len(result.Services)
}

func serviceContract(name string) string {
	return "apiVersion: evctl/v1\nkind: Service\nmetadata: {name: " + name + ", owner: me}\n"
}

// Lint loads a module with one go list -deps, which a wrapper of the go command counts.
func TestLintRunsOnceForAllContracts(t *testing.T) {
	tool, err := exec.LookPath("go")
	if err != nil || runtime.GOOS == "windows" {
		t.Skip("the test needs the go command and a POSIX shell")
	}
	const services = 20
	files := []string{"go.mod", "module example.com/fleet\n\ngo 1.22\n"}
	for i := range services {
		name := fmt.Sprint("service", i)
		files = append(files, name+"/contract.yaml", serviceContract(name), name+"/service.go", "package "+name+"\n")
	}
	r, bin := newRepo(t).commit(files...), t.TempDir()
	log := filepath.Join(bin, "calls")
	if err := os.WriteFile(filepath.Join(bin, "go"), fmt.Appendf(nil, "#!/bin/sh\necho \"$@\" >>'%s'\nexec '%s' \"$@\"\n", log, tool), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	for command, run := range map[string]func() int{
		"rfc":   func() int { return r.conformance(nil) },
		"check": func() int { return family(t, r.must(all), "rfc").Counts["services"] },
	} {
		if err := os.WriteFile(log, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		t.Setenv("EVCTL_CACHE", t.TempDir()) // a stored answer of go list would hide a second load
		checked := run()
		calls, err := os.ReadFile(log)
		if loads := strings.Count(string(calls), " -deps "); err != nil || checked != services || loads != 1 {
			t.Errorf("%s: %d loads for %d services, want 1 for %d: %v\n%s", command, loads, checked, services, err, calls)
		}
	}
}

func TestConformanceCachesMigrations(t *testing.T) {
	r := newRepo(t).commit("db/1.sql", "create table keys (key text primary key);\n", "contract.yaml", serviceContract("shop")+
		"spec:\n  stores: {db: {engine: postgres, migrations: db}}\n  idempotency: {ttl: 1h, record: {store: db, table: keys}}\n"+
		"  consumes: [{topic: paid, sideEffecting: true, dedupe: {mode: inbox, store: db, table: keys}}]\n")
	dir := t.TempDir()
	r.conformance(diskcache.Open(dir, 1<<20))
	if entries, err := os.ReadDir(dir); err != nil || len(entries) == 0 {
		t.Errorf("the cache is empty: %v", err)
	}
}

func TestRFCAndCheckReadTheModeOfASubject(t *testing.T) {
	r := newRepo(t).commit("evctl.yaml", settings, v1, paid, filepath.Dir(v1)+"/subject.yaml", "mode: BACKWARD\n",
		"contract.yaml", serviceContract("shop")+"spec: {publishes: [{topic: orders, events: ["+filepath.Base(filepath.Dir(v1))+"]}]}\n")
	result, err := Services(t.Context(), Options{Dir: r.root, Now: now})
	if err != nil {
		t.Fatal(err)
	}
	for command, found := range map[string][]evctl.Finding{"rfc": result.Findings(), "check": r.must(all).Findings} {
		if !slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Rule == "rfc/reg-001" && f.Outcome == "fail" }) {
			t.Errorf("%s passes a subject with the mode BACKWARD: %v", command, found)
		}
	}
}
