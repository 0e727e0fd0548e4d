// Package examples probes examples/orders and examples/ledger as real processes on PostgreSQL.
// EVCTL_PROBE_RUNS sets the number of runs in a row; the default is one.
package examples

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

const lease = "1s"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// A service is a copy of an example, with the environment of the service and of evctl.
type service struct {
	t            *testing.T
	dir, address string
	env          []string
}

// run returns the standard output of a command that must succeed.
func (s service) run(args ...string) []byte {
	s.t.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(s.t.Context(), args[0], args[1:]...)
	cmd.Dir, cmd.Env, cmd.Stderr = s.dir, s.env, &stderr
	out, err := cmd.Output()
	if err != nil {
		s.t.Fatalf("%v: %v\n%s%s", args, err, out, &stderr)
	}
	return out
}

// supervise keeps the program running, with its process id in pidFile, and returns once it listens.
func (s service) supervise(program, pidFile string) {
	stopped := make(chan struct{})
	s.t.Cleanup(func() { <-stopped })
	go func() {
		defer close(stopped)
		for s.t.Context().Err() == nil {
			cmd := exec.CommandContext(s.t.Context(), program, "serve")
			cmd.Env = s.env
			if cmd.Start() != nil {
				return
			}
			os.WriteFile(pidFile, []byte(strconv.Itoa(cmd.Process.Pid)), 0o644)
			cmd.Wait()
		}
	}()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if conn, err := net.Dial("tcp", s.address); err == nil {
			conn.Close()
			return
		}
	}
	s.t.Fatalf("%s does not listen", program)
}

func TestExamplesAreProven(t *testing.T) {
	server, root, bin := pgtest.Shared(t), must(filepath.Abs("../../../..")), t.TempDir()
	evctl, runs := evctltest.Path(t), must(strconv.Atoi(cmp.Or(os.Getenv("EVCTL_PROBE_RUNS"), "1")))
	// The variables of a CI job or a git hook describe another repository.
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "GIT") || strings.HasPrefix(v, "CI_") })
	for name, wantProven := range map[string]int{"orders": 11, "ledger": 15} { // five clauses of each operation, and DRV-003 of payOrder
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source, program, pidFile := filepath.Join(root, "examples", name), filepath.Join(bin, name), filepath.Join(bin, name+".pid")
			service{t: t, dir: source, env: env}.run("go", "build", "-ldflags=-w", "-o", program)
			database := server.Database(t)
			address, stub := loopback.Addr(t), loopback.Addr(t)
			s := service{t, t.TempDir(), address, slices.Concat(env, []string{
				"DATABASE_URL=" + database, "LISTEN=" + address, "PAYMENTS_URL=http://" + stub, "IDEMPOTENCY_LEASE=" + lease,
				"API_TOKENS=first-token=first,second-token=second", "ALLOW_STALL=true",
				"EVCTL_PROBE_TOKEN=first-token", "EVCTL_PROBE_OTHER_TOKEN=second-token", "EVCTL_PROBE_DATABASE_URL=" + database,
			})}
			if err := os.CopyFS(s.dir, os.DirFS(source)); err != nil {
				t.Fatal(err)
			}
			s.run("go", "mod", "edit", "-replace", "github.com/evctl/evctl="+root)
			s.run("git", "init", "-q")
			s.run("git", "add", "-A")
			s.run("git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgSign=false", "commit", "-qm", "Add "+name)
			s.supervise(program, pidFile)

			var out []byte
			for range runs {
				out = s.run(evctl, "probe", "http://"+address, "--strict", "--other-keys", "24", "--lease", lease, "--stub", stub, "--restart", fmt.Sprintf("kill -9 $(cat '%s')", pidFile))
			}
			t.Logf("%d runs passed; the last:\n%s", runs, out)
			if commit := bytes.TrimSpace(s.run("git", "rev-parse", "HEAD")); !bytes.Contains(must(os.ReadFile(filepath.Join(s.dir, "evidence/probe.json"))), commit) {
				t.Errorf("the evidence does not name the commit %s", commit)
			}
			checkProven(t, s.run(evctl, "rfc", "-f", "json"), wantProven)
			if page := s.run(evctl, "report", "-f", "html"); !bytes.Contains(page, []byte("holds, read and proven")) {
				t.Error("the dashboard shows no requirement as proven")
			}
		})
	}
}

func checkProven(t *testing.T, text []byte, want int) {
	var report struct {
		Services []struct {
			State        string
			Requirements []struct{ State, Basis, Next string }
		}
		Clauses []struct {
			Verdicts []struct{ Basis string }
		}
	}
	if err := json.Unmarshal(text, &report); err != nil {
		t.Fatal(err)
	}
	if s := report.Services[0]; s.State != "holds" {
		t.Errorf("want every requirement that applies to hold, got %+v", s)
	}
	proven := 0
	for _, clause := range report.Clauses {
		for _, v := range clause.Verdicts {
			if v.Basis == "proven" {
				proven++
			}
		}
	}
	if proven != want {
		t.Errorf("%d verdicts are proven, want %d", proven, want)
	}
}
