package outbox

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/outbox"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// The commands of evctl outbox, with a broker that demands a login.
func TestCommands(t *testing.T) {
	const password, events = "plumtree", 40
	server, evctl, dir := pgtest.New(t, "wal_level=logical"), evctltest.Path(t), t.TempDir()
	s := newSystem(t, &server.Cluster, kfake.EnableSASL(), kfake.Superuser("PLAIN", "ops", password))
	login := kgo.SASL(plain.Auth{User: "ops", Pass: password}.AsMechanism())
	url := strings.Replace(s.pool.Config().ConnString(), "test@", "test:"+password+"@", 1)
	run := func(code int, line, want string) string {
		t.Helper()
		line = strings.NewReplacer("BROKER", "--broker kafka://"+s.cluster.ListenAddrs()[0], "OTHER", server.URL("postgres")).Replace(line)
		cmd := exec.Command(evctl, append([]string{"outbox", "--database=" + url}, strings.Fields(line)...)...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "EVCTL_KAFKA_SASL=plain", "EVCTL_KAFKA_USER=ops", "EVCTL_KAFKA_PASSWORD="+password)
		out, _ := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != code || !regexp.MustCompile(want).Match(out) || strings.Contains(string(out), password) {
			t.Fatalf("%s: exit code %d, want %d and %s in\n%s", line, cmd.ProcessState.ExitCode(), code, want, out)
		}
		t.Logf("%s\n%s", line, out)
		return string(out)
	}

	run(0, "status", `ok +publisher +a relay`)
	run(0, "status --database "+strings.Replace(url, password, "p@"+password, 1), `ok +publisher`)
	for _, command := range []string{"status", "fence --epoch 2", "republish --since 1h BROKER", "recover --relay --epoch 2 --yes"} {
		run(2, command+" --database OTHER", "has no outbox")
		run(2, command+" --database=", "not named")
		run(3, command+" --database postgres://test:"+password+"@127.0.0.1:1/x", "connect")
		run(2, command+" --database "+server.URL("missing"), "check the database's name")
	}
	s.exec(`CREATE ROLE guest LOGIN`)
	run(2, "fence --epoch 2 --database "+url+"&user=guest", "the owner of the tables")
	run(2, "fence", "--epoch is missing")
	run(2, "republish BROKER", "--from is missing")
	run(2, "republish --since 1h", "want --broker")
	run(2, "recover --slot cdc", "needs a broker")

	s.exec(`CREATE PUBLICATION events FOR TABLE outbox`)
	for i := range events {
		e := paid(i/2, i%2+1, "")
		e.SchemaRef, e.WriterEpoch, e.OriginRegion = "events/order.paid@1", 1, "east"
		e.Traceparent = fmt.Sprintf("00-%032x-%016x-01", i+1, i+1)
		s.commit(topic, e)
	}
	var status struct{ Checks []outbox.Check }
	must(t, json.Unmarshal([]byte(run(1, "status --slot cdc -f json", `"slot": "cdc"`)), &status))
	oldest := regexp.MustCompile(`\S+Z`).FindString(run(2, "recover --slot cdc --epoch 2 BROKER --yes", "the oldest row"))
	run(2, "recover --slot cdc --epoch 2 BROKER --since "+oldest, `(?s)1\. close writes.*2\. create slot cdc.*3\. republish.*as given.*: 40\n.*4\. open writes.*--yes`)
	s.exec(`UPDATE outbox SET topic = 'misspelt'`)
	run(3, "recover --slot cdc --epoch 2 BROKER --yes --since 1h", "misspelt.*topic not found")
	s.exec(`UPDATE outbox SET topic = '` + topic + `'`)
	run(1, "status", `epoch +1, no fence`)
	run(0, "recover --slot cdc --epoch 2 BROKER --yes --since 1h", `(?s)events republished: 40\..*DELETE /connectors/NAME/offsets`)
	run(1, "status", `(?s)epoch +2, no fence.*error +slot cdc +inactive`)
	run(0, "status --relay", `warning +wal_cap`)
	run(1, "status --relay --fail-on warning", `warning +wal_cap`)
	s.exec(`SELECT pg_drop_replication_slot('cdc')`)
	run(2, "recover --slot cdc BROKER --yes", "give the time")
	run(0, "republish --since 1h BROKER", `: 40\n`)

	publisher, err := franz.NewPublisher(s.seeds(), login)
	must(t, err)
	defer publisher.Close()
	stop := s.relay(publisher, outbox.RelayOptions{})
	client, first := s.client(login, kgo.ConsumeTopics(topic)), map[string]any{}
	for n := 0; n < 3*events; {
		for _, r := range client.PollFetches(t.Context()).Records() {
			id, record := string(r.Headers[0].Value), []any{r.Partition, r.Key, r.Value, r.Headers}
			if n++; first[id] == nil {
				first[id] = record
			} else if !reflect.DeepEqual(first[id], record) || len(r.Headers) != 2 {
				t.Errorf("republished as %s, and relayed as %s", first[id], record)
			}
		}
	}
	stop()
	if len(first) != events {
		t.Errorf("%d events, want %d", len(first), events)
	}

	s.exec(`DELETE FROM outbox`)
	run(2, "republish --since 1h BROKER", `(?s)may have been pruned.*--allow-pruned`)
	run(0, "republish --since 1h BROKER --allow-pruned", `: 0\n`)
	s.exec(`INSERT INTO outbox (id, topic, aggregatetype, aggregateid, aggregate_version, writer_epoch, type, payload)
		VALUES (gen_random_uuid(), '` + topic + `', 'order', 'large', 1, 2, 't', repeat('x', 3000000))`)
	run(0, "republish --since 1h BROKER --allow-pruned", `: 1\n`)
	run(2, "fence --epoch 2", "needs epoch 3")
	run(0, "fence --epoch 4", "are closed")
	run(2, "fence --epoch 3", "never lowered")

	s.exec(`DROP TABLE outbox, outbox_buckets, outbox_dead_letters;
		CREATE TABLE outbox AS SELECT gen_random_uuid() AS id, now() AS created_at, 'order' AS aggregatetype, '1' AS aggregateid, '{"aggregate_version": 1}'::jsonb AS payload`)
	own := "republish --since 1h --allow-pruned --brokers " + s.cluster.ListenAddrs()[0]
	run(2, own+" --topic user=users", `(?s)aggregatetype "order".*--topic`)
	run(2, own+" --topic a --topic b", "invalid value")
	run(0, own+" --topic missing --topic order="+topic, `: 1\n`)
}
