package probe

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/rfc/probe"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// testCommand probes a mutant with the built command, and runs the curl line that it prints.
func testCommand(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("curl is not installed (apt-get install curl)")
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "payment.json"), []byte(validBody), 0o644); err != nil {
		t.Fatal(err)
	}
	env := append(os.Environ(), "EVCTL_PROBE_TOKEN="+tokenPrefix+"A", "EVCTL_PROBE_OTHER_TOKEN="+tokenPrefix+"B")

	stub := loopback.Addr(t)
	s := newServer(t, config{defect: noTenantInScope}, "http://"+stub)
	supervisor := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { s.restart() }))
	defer supervisor.Close()
	var stdout, stderr bytes.Buffer
	cmd := exec.Command(evctltest.Path(t), "probe", s.URL+"/orders/{{ref}}/payments", "--body", "payment.json",
		"--count-get", "/count?reference={{ref}}", "--lease", lease.String(), "--stub", stub,
		"--restart", "curl -sf --noproxy '*' -X POST "+supervisor.URL, "--only", "P-08,P-17,P-21", "--key-age", "1234ms", "-f", "text", "-f", "json=report.json")
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, env, &stdout, &stderr
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != 1 {
		t.Fatalf("%v, want exit code 1\n%s%s", err, &stdout, &stderr)
	}
	data, err := os.ReadFile(filepath.Join(dir, "report.json"))
	if err != nil {
		t.Fatal(err)
	}
	var report struct{ Results []probe.Result }
	if err := json.Unmarshal(data, &report); err != nil {
		t.Fatal(err)
	}
	expect(t, report.Results, probe.Fail, "P-08")
	expect(t, report.Results, probe.Pass, "P-00 P-17 P-21")
	if !bytes.Contains(data, []byte("at least 1.234s old")) {
		t.Errorf("P-21 does not state the age of --key-age:\n%s", data)
	}
	if all := stdout.String() + stderr.String() + string(data); strings.Contains(all, tokenPrefix) {
		t.Errorf("the output holds a token:\n%s", all)
	}

	line := regexp.MustCompile(`curl -.*`).FindString(stdout.String())
	vendor := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer vendor.Close()
	for _, c := range []struct {
		name     string
		server   *server
		payments int // that the two tenants see
	}{
		{"the probed server", s, 1},
		{"the defect with an empty store", newServer(t, s.config, vendor.URL), 1},
		{"a corrected server", newServer(t, config{}, vendor.URL), 2},
	} {
		shell := exec.Command("sh", "-c", strings.ReplaceAll(line, s.URL, c.server.URL))
		shell.Env = env
		out, err := shell.CombinedOutput()
		ids := regexp.MustCompile(`"id":"\w+"`).FindAllString(string(out), -1)
		if err != nil || len(ids) != 2 || len(slices.Compact(ids)) != c.payments {
			t.Errorf("%s: want two responses with %d distinct ids (%v)\n%s\n%s", c.name, c.payments, err, line, out)
		}
	}
}
