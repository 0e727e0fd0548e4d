package runbook

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad/idempotency"
)

// A world is the shell of the person on call, and the services of one section.
type world struct {
	*testing.T
	section
	dir    string
	env    map[string]string
	server *pgtest.Cluster
	ran    map[string]bool
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newWorld(t *testing.T, s section, path string, server *pgtest.Cluster) *world {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "ledger.entries", "orders.events"))
	check(t, err)
	t.Cleanup(cluster.Close)
	return &world{T: t, section: s, dir: t.TempDir(), server: server, ran: map[string]bool{}, env: map[string]string{
		"PATH": path, "HOME": t.TempDir(), "USER": "ann", "AWS_EC2_METADATA_DISABLED": "true", "KAFKA_BROKERS": cluster.ListenAddrs()[0],
		"API_TOKENS": "secret=shop", "ADMIN_TOKENS": "other=ann", "EVCTL_ADMIN_TOKEN": "other", "RECONCILE_GRACE": "10ms", "WHY": "a test",
	}}
}

// step returns the block of the section that has the words.
func (w *world) step(words string) string {
	w.Helper()
	i := slices.IndexFunc(w.steps, func(step string) bool { return strings.Contains(step, words) })
	if i < 0 {
		w.Fatalf("the section has no command with %q", words)
	}
	w.ran[w.steps[i]] = true
	return w.steps[i]
}

func (w *world) shell(script string) *exec.Cmd {
	cmd := exec.Command("sh", "-euc", script)
	cmd.Dir = w.dir
	for name, value := range w.env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	return cmd
}

// run returns the output of a script, which must end with the exit code and print the texts.
func (w *world) run(script string, code int, texts ...string) string {
	w.Helper()
	cmd := w.shell(script)
	out, err := cmd.CombinedOutput()
	if w.Logf("%s\n%s", script, out); cmd.ProcessState.ExitCode() != code {
		w.Fatalf("%v, want the exit code %d", err, code)
	}
	for _, text := range texts {
		if !strings.Contains(string(out), text) {
			w.Fatalf("the output lacks %q", text)
		}
	}
	return string(out)
}

func (w *world) sql(statements string) string {
	w.Helper()
	w.env["SQL"] = statements
	return strings.TrimSpace(w.run(`echo "$SQL" | psql "$DATABASE_URL" -qAt -v ON_ERROR_STOP=1`, 0))
}

// start runs a command that ends in "&" on a port of its own, and makes it the SERVICE.
func (w *world) start(script string) (stop func()) {
	w.Helper()
	addr := loopback.Addr(w.T)
	w.env["LISTEN"], w.env["SERVICE"] = addr, "http://"+addr
	lines := strings.Split(script, "\n")
	cmd := w.shell("exec " + strings.TrimSuffix(lines[len(lines)-1], "&"))
	cmd.Stderr = w.Output()
	check(w.T, cmd.Start())
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(os.Interrupt) // fails only if the process has ended, which Wait reports
		if err := cmd.Wait(); err != nil {
			w.Errorf("%s: %v", script, err)
		}
	})
	w.Cleanup(stop)
	w.await(script, func() bool { return w.get("/metrics") != "" })
	return stop
}

func (w *world) await(what string, done func() bool) {
	w.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			w.Fatal("timed out waiting for " + what)
		}
	}
}

// awaitAlerts waits until all alerts of the section fire, or until none does.
func (w *world) awaitAlerts(firing bool) {
	w.Helper()
	w.await(fmt.Sprint("the alerts to have firing = ", firing), func() bool {
		scrape, now := w.get("/metrics"), float64(time.Now().Unix())
		return (firing || scrape != "") && !slices.ContainsFunc(w.rules, func(r rule) bool { return r.fires(w.T, scrape, now) != firing })
	})
}

// get returns "" if the SERVICE does not answer.
func (w *world) get(path string) string {
	response, err := http.Get(w.env["SERVICE"] + path)
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	check(w.T, err)
	return string(body)
}

func (w *world) post(url, key, body string, want int) {
	w.Helper()
	request, err := http.NewRequest(http.MethodPost, url, strings.NewReader(body))
	check(w.T, err)
	request.Header = http.Header{"Authorization": {"Bearer secret"}, "Idempotency-Key": {key}, "Content-Type": {"application/json"}}
	response, err := http.DefaultClient.Do(request)
	check(w.T, err)
	if response.Body.Close(); response.StatusCode != want {
		w.Fatalf("POST %s: %s, want %d", url, response.Status, want)
	}
}

// ledger starts the ledger's API with two accounts. Nothing publishes its events.
func (w *world) ledger() {
	w.env["DATABASE_URL"] = w.server.Database(w)
	w.start("ledger serve &")
	w.env["LEDGER_URL"], w.env["LEDGER_DATABASE_URL"] = w.env["SERVICE"], w.env["DATABASE_URL"]
	for _, kind := range []string{"SYSTEM", "USER"} {
		w.post(w.env["LEDGER_URL"]+"/accounts", idempotency.NewKey(), `{"currency":"USD","kind":"`+kind+`"}`, 201)
	}
}

// transfer writes one event for each account.
func (w *world) transfer() {
	w.post(w.env["LEDGER_URL"]+"/transfers", idempotency.NewKey(), `{"from_account_id":1,"to_account_id":2,"amount_minor":100,"currency":"USD"}`, 201)
}

func (w *world) billing() (stop func()) {
	w.env["DATABASE_URL"] = w.server.Database(w)
	return w.start("billing &")
}

// awaitFees waits until billing has charged the first account for so many transfers.
func (w *world) awaitFees(transfers int) {
	w.Helper()
	w.await("the fees", func() bool { return strings.Contains(w.get("/fees/1"), fmt.Sprintf(`"fees_minor":%d}`, 10*transfers)) })
}
