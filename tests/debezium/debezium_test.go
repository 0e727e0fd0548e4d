//go:build debezium

// Package debezium_test runs the connector file of examples/ledger in Kafka Connect.
// It needs PostgreSQL, Java 17 and Maven. The jars stay in DEBEZIUM_JARS, if that names a folder.
package debezium_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/evctltest"
)

const (
	ledger    = "../../examples/ledger"
	topic     = "ledger.entries"
	transfers = 20
)

func TestLedgerConnector(t *testing.T) {
	dir := t.TempDir()
	jars := cmp.Or(os.Getenv("DEBEZIUM_JARS"), filepath.Join(dir, "jars"))
	if _, err := os.Stat(jars); err != nil {
		run(t, "mvn", "-q", "-B", "-f", "jars.xml", "dependency:copy-dependencies", "-DoutputDirectory="+jars)
	}
	java := func(args ...string) []string {
		return append([]string{"java", "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", jars + "/*"}, args...)
	}
	run(t, "go", "build", "-C", ledger, "-o", dir+"/ledger", ".")
	evctl := evctltest.Path(t)

	postgres, err := pgtest.Start("fsync=off", "wal_level=logical")
	check(t, err)
	t.Cleanup(postgres.Close)
	url, err := postgres.Create(t.Context(), "ledger")
	check(t, err)
	db, err := pgx.Connect(t.Context(), url)
	check(t, err)
	defer db.Close(context.Background())
	holds := func(condition string) func() bool {
		return func() (ok bool) {
			check(t, db.QueryRow(t.Context(), "SELECT "+condition).Scan(&ok))
			return ok
		}
	}

	api, broker := loopback.Addr(t), loopback.Addr(t)
	t.Setenv("DATABASE_URL", url)
	t.Setenv("LISTEN", api)
	t.Setenv("API_TOKENS", "secret=shop")
	start(t, dir+"/ledger", "serve")
	await(t, "the ledger", listens(api))

	settings := strings.NewReplacer("@dir@", dir, "@broker@", broker, "@controller@", loopback.Addr(t), "@rest@", loopback.Addr(t))
	for _, name := range []string{"broker.properties", "connect.properties"} {
		text, err := os.ReadFile(name)
		check(t, err)
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(settings.Replace(string(text))), 0o600))
	}
	run(t, java("kafka.tools.StorageTool", "format", "-t", "ZXZjdGwtZGViZXppdW0tMQ", "-c", dir+"/broker.properties")...)
	start(t, java("kafka.Kafka", dir+"/broker.properties")...)
	await(t, "the broker", listens(broker))
	check(t, os.WriteFile(dir+"/connector.json", connector(t, postgres.Addr), 0o600))
	start(t, java("org.apache.kafka.connect.cli.ConnectStandalone", dir+"/connect.properties", dir+"/connector.json")...)
	await(t, "the replication slot", holds("EXISTS (SELECT FROM pg_replication_slots WHERE active AND confirmed_flush_lsn IS NOT NULL)"))
	await(t, "a heartbeat", holds("EXISTS (SELECT FROM cdc_heartbeat)")) // it must not stop the outbox router

	post(t, api+"/accounts", envelope.NewEventID(), `{"kind":"SYSTEM","currency":"USD"}`, 201)
	post(t, api+"/accounts", envelope.NewEventID(), `{"kind":"USER","currency":"USD"}`, 201)
	post(t, api+"/transfers", envelope.NewEventID(), `{"from_account_id":2,"to_account_id":1,"amount_minor":5,"currency":"USD"}`, 422)
	for range transfers {
		key := envelope.NewEventID()
		for range 2 {
			post(t, api+"/transfers", key, `{"from_account_id":1,"to_account_id":2,"amount_minor":5,"currency":"USD"}`, 201)
		}
	}

	for _, record := range consume(t, broker, 2*transfers) {
		var event envelope.Envelope
		check(t, json.Unmarshal(record.Value, &event))
		if string(record.Key) != event.AggregateID || event.Version() != 2 {
			t.Errorf("record with key %q: %s", record.Key, record.Value)
		}
	}
	t.Log(run(t, evctl, "validate", "-C", ledger, "--fail-on", "warning", "--summary", dir+"/summary.json", "kafka://"+broker+"/"+topic))
	text, err := os.ReadFile(dir + "/summary.json")
	check(t, err)
	var summary struct{ Types []struct{ Events int } }
	check(t, json.Unmarshal(text, &summary))
	if len(summary.Types) != 1 || summary.Types[0].Events != 2*transfers {
		t.Errorf("want %d events, got %s", 2*transfers, text)
	}
}

// connector returns the ledger's connector file with the connection settings filled in.
func connector(t *testing.T, postgres string) []byte {
	text, err := os.ReadFile(ledger + "/connector.json")
	check(t, err)
	var file struct {
		Name   string            `json:"name"`
		Config map[string]string `json:"config"`
	}
	check(t, json.Unmarshal(text, &file))
	host, port, _ := net.SplitHostPort(postgres)
	maps.Copy(file.Config, map[string]string{"database.hostname": host, "database.port": port, "database.user": "test", "database.password": "unused"})
	text, err = json.Marshal(file)
	check(t, err)
	return text
}

func post(t *testing.T, url, key, body string, want int) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), "POST", "http://"+url, strings.NewReader(body))
	check(t, err)
	request.Header = http.Header{"Authorization": {"Bearer secret"}, "Idempotency-Key": {key}, "Content-Type": {"application/json"}}
	response, err := http.DefaultClient.Do(request)
	check(t, err)
	response.Body.Close()
	if response.StatusCode != want {
		t.Fatalf("POST %s %s: %s, want %d", url, body, response.Status, want)
	}
}

// consume waits for the first n records of the topic.
func consume(t *testing.T, broker string, n int) (records []*kgo.Record) {
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics(topic), kgo.MetadataMinAge(time.Second))
	check(t, err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for len(records) < n {
		records = append(records, client.PollFetches(ctx).Records()...)
		if ctx.Err() != nil {
			t.Fatalf("got %d records, want %d", len(records), n)
		}
	}
	return records
}

func run(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command(args[0], args[1:]...).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return string(out)
}

// start runs a program until the test ends, and shows the end of its log if the test fails.
func start(t *testing.T, args ...string) {
	var log strings.Builder
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Stdout, cmd.Stderr = &log, &log
	check(t, cmd.Start())
	t.Cleanup(func() {
		cmd.Wait()
		if t.Failed() {
			fmt.Fprintf(t.Output(), "%v:\n%s\n", args, log.String()[max(0, log.Len()-6000):])
		}
	})
}

func await(t *testing.T, what string, ready func() bool) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !ready(); time.Sleep(250 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

func listens(address string) func() bool {
	return func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
