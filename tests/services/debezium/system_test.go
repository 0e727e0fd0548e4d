//go:build debezium

package debezium_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

const (
	slot     = "ledger_outbox"
	accounts = 12
)

// A system is the ledger, a broker, and the ledger's connector at work.
type system struct {
	*testing.T
	dir, evctl, broker, rest string
	primary                  *site
}

// A site is a database of the ledger, and the service on it.
type site struct {
	*testing.T
	server   *pgtest.Server
	pool     *pgxpool.Pool
	url, api string

	mu           sync.Mutex
	acknowledged []string // the idempotency keys of transfers, which are also their references
	refused      int
}

func newSystem(t *testing.T) *system {
	s := &system{T: t, dir: t.TempDir(), evctl: evctltest.Path(t), broker: loopback.Addr(t), rest: loopback.Addr(t)}
	jars := cmp.Or(os.Getenv("DEBEZIUM_JARS"), filepath.Join(s.dir, "jars"))
	if _, err := os.Stat(jars); err != nil {
		run(t, "mvn", "-q", "-B", "-f", "jars.xml", "dependency:copy-dependencies", "-DoutputDirectory="+jars)
	}
	java := func(args ...string) []string {
		return append([]string{"java", "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", jars + "/*"}, args...)
	}
	run(t, "go", "build", "-C", ledger, "-o", s.dir+"/ledger", ".")

	postgres, err := pgtest.Start("fsync=off", "wal_level=logical")
	check(t, err)
	s.primary = s.site(postgres)
	_, err = postgres.Create(t.Context(), "ledger")
	check(t, err)
	s.serve(s.primary)

	settings := strings.NewReplacer("@dir@", s.dir, "@broker@", s.broker, "@controller@", loopback.Addr(t), "@rest@", s.rest)
	for _, name := range []string{"broker.properties", "connect.properties"} {
		text, err := os.ReadFile(name)
		check(t, err)
		check(t, os.WriteFile(filepath.Join(s.dir, name), []byte(settings.Replace(string(text))), 0o600))
	}
	run(t, java("kafka.tools.StorageTool", "format", "-t", "ZXZjdGwtZGViZXppdW0tMQ", "-c", s.dir+"/broker.properties")...)
	start(t, java("kafka.Kafka", s.dir+"/broker.properties")...)
	await(t, "the broker", listens(s.broker))
	file := fmt.Appendf(nil, `{"name": "ledger-outbox", "config": %s}`, s.primary.connector())
	check(t, os.WriteFile(s.dir+"/connector.json", file, 0o600))
	start(t, java("org.apache.kafka.connect.cli.ConnectStandalone", s.dir+"/connect.properties", s.dir+"/connector.json")...)
	s.primary.await("EXISTS (SELECT FROM pg_replication_slots WHERE active AND confirmed_flush_lsn IS NOT NULL)")
	s.primary.await("EXISTS (SELECT FROM cdc_heartbeat)") // it must not stop the outbox router
	return s
}

func (s *system) site(server *pgtest.Server) *site {
	s.Cleanup(server.Close)
	pool, err := pgxpool.New(s.Context(), server.URL("ledger"))
	check(s.T, err)
	s.Cleanup(pool.Close)
	return &site{T: s.T, server: server, pool: pool, url: server.URL("ledger"), api: loopback.Addr(s.T)}
}

func (s *system) serve(at *site) {
	s.Setenv("DATABASE_URL", at.url)
	s.Setenv("LISTEN", at.api)
	s.Setenv("API_TOKENS", "secret=shop")
	start(s.T, s.dir+"/ledger", "serve")
	await(s.T, "the ledger", listens(at.api))
}

// command runs evctl in the ledger's folder, and returns its standard output.
func (s *system) command(code int, args ...string) string {
	s.Helper()
	var stderr strings.Builder
	cmd := exec.Command(s.evctl, append([]string{"-C", ledger}, args...)...)
	cmd.Stderr = &stderr
	out, _ := cmd.Output()
	s.Logf("evctl %s\n%.1500s%s", strings.Join(args, " "), out, &stderr)
	if cmd.ProcessState.ExitCode() != code {
		s.Fatalf("exit code %d, want %d", cmd.ProcessState.ExitCode(), code)
	}
	return string(out)
}

// connect repeats a request to Kafka Connect until the connector's state allows it.
func (s *system) connect(method, path, body string) {
	s.Helper()
	await(s.T, method+" "+path, func() bool {
		status, text := send(s.T, method, s.rest+"/connectors/ledger-outbox/"+path, "", body)
		if status/100 != 2 {
			s.Log(status, text)
		}
		return status/100 == 2
	})
}

func (s *system) stopConnector() {
	s.connect("PUT", "stop", "")
	s.primary.await("NOT EXISTS (SELECT FROM pg_replication_slots WHERE active)")
}

// restartConnector does what evctl outbox recover prints.
func (s *system) restartConnector() {
	s.connect("DELETE", "offsets", "")
	s.connect("PUT", "resume", "")
}

// connector returns the ledger's connector settings with the connection filled in.
func (s *site) connector() string {
	text, err := os.ReadFile(ledger + "/connector.json")
	check(s.T, err)
	var file struct{ Config map[string]string }
	check(s.T, json.Unmarshal(text, &file))
	host, port, _ := net.SplitHostPort(s.server.Addr)
	maps.Copy(file.Config, map[string]string{"database.hostname": host, "database.port": port, "database.user": "test", "database.password": "unused"})
	text, err = json.Marshal(file.Config)
	check(s.T, err)
	return string(text)
}

func (s *site) exec(statement string) {
	s.Helper()
	_, err := s.pool.Exec(s.Context(), statement)
	check(s.T, err)
}

func (s *site) texts(query string) []string {
	s.Helper()
	rows, _ := s.pool.Query(s.Context(), query)
	texts, err := pgx.CollectRows(rows, pgx.RowTo[string])
	check(s.T, err)
	return texts
}

func (s *site) await(condition string) {
	s.Helper()
	await(s.T, condition, func() bool { return s.texts("SELECT (" + condition + ")::text")[0] == "true" })
}

func (s *site) openAccounts() {
	for range accounts {
		post(s.T, s.api+"/accounts", envelope.NewEventID(), `{"kind":"SYSTEM","currency":"USD"}`, 201)
	}
}

// load makes transfers until stop is called.
func (s *site) load() (stop func()) {
	var clients sync.WaitGroup
	done := make(chan struct{})
	for range 4 {
		clients.Go(func() {
			for {
				select {
				case <-done:
					return
				case <-time.After(20 * time.Millisecond):
					s.transfer()
				}
			}
		})
	}
	stop = sync.OnceFunc(func() { close(done); clients.Wait() })
	s.Cleanup(stop)
	return stop
}

func (s *site) transfer() {
	key, pair := envelope.NewEventID(), rand.Perm(accounts)
	status, _ := send(s.T, "POST", s.api+"/transfers", key,
		fmt.Sprintf(`{"from_account_id":%d,"to_account_id":%d,"amount_minor":5,"currency":"USD","reference":%q}`, pair[0]+1, pair[1]+1, key))
	s.mu.Lock()
	defer s.mu.Unlock()
	if status == 201 {
		s.acknowledged = append(s.acknowledged, key)
	} else {
		s.refused++
	}
}

func (s *site) counts() (acknowledged, refused int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.acknowledged), s.refused
}

// awaitTransfers waits for n further transfers.
func (s *site) awaitTransfers(n int) {
	s.Helper()
	before, _ := s.counts()
	await(s.T, "transfers", func() bool { now, _ := s.counts(); return now >= before+n })
}
