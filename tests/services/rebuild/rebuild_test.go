// Package rebuild runs docs/operations/rebuild.md: on kfake, or with the tag broker on a real one.
package rebuild

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/tests/support/evctltest"
)

const (
	topic      = "ledger.entries"
	partitions = 3
	accounts   = entries / 30

	// The ids of the guide's quarantine list.
	discarded  = "01920000-0000-7000-8000-00000000dead"
	faulty     = "01920000-0000-7000-8000-000000000bad"
	correction = "01920000-0000-7000-8000-00000000600d"
)

func TestGuide(t *testing.T) {
	w := newWorld(t)
	snapshot, archive, restore, replay, rebuild, replayRest, switchOver := w.steps[0], w.steps[1], w.steps[2], w.steps[3], w.steps[4], w.steps[5], w.steps[6]
	const live = `DATABASE_URL="postgres:///$PGDATABASE?search_path=billing" billing &`
	stopLive := w.start(live)
	w.post("2026-07-31", entries/6)
	w.post("2026-08-01", entries/6)
	w.awaitBilled()
	w.run(snapshot)

	w.day = "2026-08-02"
	w.send(1, w.next(1), discarded, `"ten"`)
	w.discard()
	version := w.next(2)
	w.send(2, version, faulty, `"-70"`)
	w.post("2026-08-02", entries/3)
	w.run(archive)
	w.expire()
	w.send(2, version, correction, w.book(2, -70))
	w.post("2026-08-03", entries/6)
	w.awaitBilled()

	w.run(restore)
	w.run(replay)
	w.post("2026-08-04", entries/6)
	w.awaitBilled()
	stopLive()
	start := time.Now()
	stopRebuild := w.start(rebuild)
	if out, err := w.shell(switchOver).CombinedOutput(); err == nil || !strings.Contains(string(out), "billing_next lacks") {
		t.Fatalf("a switch before the last replay: %v\n%s", err, out)
	}
	w.run(`psql -c "INSERT INTO billing_next.inbox_dead_letters (consumer, digest, aggregate_type, aggregate_id, writer_epoch, aggregate_version, status, reason, record)
		VALUES ('billing', '', 'account', '3', 1, 1, 'stale', 'a late correction', '')"`)
	w.run(replayRest)
	w.await("the refusal of a stale event", func() bool {
		out, err := w.shell(switchOver).CombinedOutput()
		if err == nil {
			t.Fatal("a switch with a stale event")
		}
		return strings.Contains(string(out), "1 stale events")
	})
	w.run(`psql -c "DELETE FROM billing_next.inbox_dead_letters WHERE digest = ''"`)
	w.await("the switch", func() bool { return w.shell(switchOver).Run() == nil })
	t.Logf("%d entries were replayed; the rebuild took %s", entries*5/6, time.Since(start))
	stopRebuild()

	for _, table := range []string{"billing_accounts", "inbox_aggregates"} {
		rows := `SELECT md5(string_agg(r, '' ORDER BY r)) FROM (SELECT (to_jsonb(t) - 'first_seen')::text AS r FROM %s.` + table + ` t) t`
		if w.text(fmt.Sprintf(rows, "billing")) != w.text(fmt.Sprintf(rows, "billing_old")) {
			t.Errorf("the rebuilt %s differs from the live one", table)
		}
	}
	const letters = `SELECT coalesce(string_agg(status, ' ' ORDER BY status), '') FROM %s.inbox_dead_letters`
	if old, rebuilt := w.text(fmt.Sprintf(letters, "billing_old")), w.text(fmt.Sprintf(letters, "billing")); old != "discarded stale" || rebuilt != "" {
		t.Errorf("the live schema has the dead letters %q, and the rebuilt one %q", old, rebuilt)
	}
	w.start(live)
	w.post("2026-08-05", accounts)
	w.awaitBilled()
}

// A world is the guide's folder, database and broker, and a ledger that knows what billing must have.
type world struct {
	*testing.T
	dir   string
	env   []string
	steps []string // the guide's commands
	pool  *pgxpool.Pool
	kafka *kgo.Client

	day                             string
	versions, booked, balance, fees [accounts]int
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newWorld(t *testing.T) *world {
	if _, err := exec.LookPath("pg_dump"); err != nil {
		t.Skip("install PostgreSQL's client programs")
	}
	w := &world{T: t, dir: t.TempDir()}
	script, err := os.ReadFile(switchScript)
	check(t, err)
	check(t, os.WriteFile(filepath.Join(w.dir, "switch.sql"), script, 0o644))
	guide, err := os.ReadFile("../../../docs/operations/rebuild.md")
	check(t, err)
	for _, block := range regexp.MustCompile("(?ms)^```(\\w+) ?(\\S*)\n(.*?)^```").FindAllStringSubmatch(string(guide), -1) {
		if block[2] != "" {
			check(t, os.WriteFile(filepath.Join(w.dir, block[2]), []byte(block[3]), 0o644))
		} else if block[1] == "sh" {
			w.steps = append(w.steps, strings.TrimSpace(block[3]))
		}
	}
	if len(w.steps) != 7 {
		t.Fatalf("the guide has %d blocks of commands, and the test runs 7", len(w.steps))
	}
	bin := t.TempDir()
	if out, err := exec.Command("go", "-C", "../../../examples/billing", "build", "-ldflags=-w", "-o", filepath.Join(bin, "billing")).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	database, err := url.Parse(pgtest.Shared(t).Database(t))
	check(t, err)
	broker := startBroker(t)
	w.env = []string{"PATH=" + strings.Join([]string{bin, filepath.Dir(evctltest.Path(t)), os.Getenv("PATH")}, ":"), "HOME=" + bin,
		"PGHOST=" + database.Hostname(), "PGPORT=" + database.Port(), "PGUSER=" + database.User.Username(), "PGDATABASE=" + database.Path[1:],
		"PGSSLMODE=disable", "KAFKA_BROKERS=" + broker, "LISTEN=127.0.0.1:0", "AWS_EC2_METADATA_DISABLED=true"}
	w.run(`psql -c 'CREATE SCHEMA billing'`)
	w.pool, err = pgxpool.New(t.Context(), database.String())
	check(t, err)
	t.Cleanup(w.pool.Close)
	w.kafka, err = kgo.NewClient(kgo.SeedBrokers(broker), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	check(t, err)
	t.Cleanup(w.kafka.Close)
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: topic, NumPartitions: partitions, ReplicationFactor: 1,
		Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: "retention.ms", Value: new("-1")}}}}
	created, err := create.RequestWith(t.Context(), w.kafka)
	check(t, err)
	check(t, kerr.ErrorForCode(created.Topics[0].ErrorCode))
	return w
}

func (w *world) shell(script string) *exec.Cmd {
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir, cmd.Env = w.dir, w.env
	return cmd
}

func (w *world) run(script string) {
	w.Helper()
	out, err := w.shell(script).CombinedOutput()
	if w.Logf("%s\n%s", script, out); err != nil {
		w.Fatal(err)
	}
}

// start runs a command that ends in "&".
func (w *world) start(script string) (stop func()) {
	lines := strings.Split(script, "\n")
	cmd := w.shell("exec env " + strings.TrimSuffix(lines[len(lines)-1], "&"))
	cmd.Stderr = w.Output()
	check(w.T, cmd.Start())
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(os.Interrupt) // fails only if the process has ended, which Wait reports
		if err := cmd.Wait(); err != nil {
			w.Errorf("%s: %v", script, err)
		}
	})
	w.Cleanup(stop)
	return stop
}

func (w *world) await(what string, done func() bool) {
	w.Helper()
	for deadline := time.Now().Add(3 * time.Minute); !done(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			w.Fatal("timed out waiting for " + what)
		}
	}
}

// text returns the error's text if the query fails, as before billing has made its tables.
func (w *world) text(query string) (text string) {
	if err := w.pool.QueryRow(w.Context(), query).Scan(&text); err != nil {
		return query + ": " + err.Error()
	}
	return text
}

func (w *world) next(account int) int {
	w.versions[account]++
	return w.versions[account]
}

func (w *world) book(account, amount int) string {
	w.booked[account]++
	if w.balance[account] += amount; amount < 0 {
		w.fees[account] += 10
	}
	return strconv.Itoa(amount)
}

func (w *world) send(account, version int, id, amount string) {
	at, err := time.Parse(time.DateOnly, w.day)
	check(w.T, err)
	value := fmt.Appendf(nil, `{"event_id":%q,"event_type":"ledger.entry_posted","schema_version":1,"schema_ref":"events/ledger.entry_posted@1",`+
		`"aggregate_type":"account","aggregate_id":"%d","aggregate_version":%d,"writer_epoch":1,"origin_region":"us-east-1",`+
		`"occurred_at":"%s","producer":"ledger","correlation_id":"transfer-1",`+
		`"payload":{"transfer_id":1,"amount_minor":%s,"currency":"USD","balance_after_minor":0,"counter_account_id":9}}`,
		id, account, version, envelope.Timestamp(at), amount)
	w.kafka.Produce(w.Context(), &kgo.Record{Topic: topic, Partition: int32(account % partitions), Key: []byte(strconv.Itoa(account)), Value: value, Timestamp: at},
		func(_ *kgo.Record, err error) {
			if err != nil {
				w.Error(err)
			}
		})
}

func (w *world) post(day string, n int) {
	w.day = day
	for i := range n {
		a := i % accounts
		w.send(a, w.next(a), envelope.NewEventID(), w.book(a, []int{500, -120, 33, -7, 90, -1, 12}[i%7]))
	}
	check(w.T, w.kafka.Flush(w.Context()))
}

func (w *world) awaitBilled() {
	w.Helper()
	var want []string
	for a := range accounts {
		want = append(want, fmt.Sprintf("(%d,%d,%d,%d)", a, w.booked[a], w.balance[a], w.fees[a]))
	}
	w.await("billing to equal the ledger", func() bool {
		return slices.Equal(strings.Fields(w.text(`SELECT string_agg(a::text, ' ' ORDER BY account_id) FROM billing.billing_accounts a`)), want)
	})
}

// discard gives up the first dead letter. No event is behind it, so it needs no handler.
func (w *world) discard() {
	c := inbox.New(pavedroad.FromPGX(w.pool).InSchema("billing"), inbox.Options{Name: "billing"}, func(context.Context, pgx.Tx, *envelope.Envelope) error { panic("unreachable") })
	w.await("a dead letter", func() bool {
		letters, err := c.DeadLetters(w.Context(), 0, 1)
		return err == nil && len(letters) == 1 && c.Discard(w.Context(), letters[0].ID) == nil
	})
}

// expire deletes the records of the topic once billing has read them, so that only the archive has them.
func (w *world) expire() {
	seen := 0
	for _, version := range w.versions {
		seen += version
	}
	w.await("billing to read the topic", func() bool {
		return w.text(`SELECT ((SELECT count(*) FROM billing.inbox) + (SELECT count(*) FROM billing.inbox_dead_letters))::text`) == strconv.Itoa(seen)
	})
	request := kmsg.NewPtrDeleteRecordsRequest()
	request.Topics = []kmsg.DeleteRecordsRequestTopic{{Topic: topic}}
	for p := range int32(partitions) {
		request.Topics[0].Partitions = append(request.Topics[0].Partitions, kmsg.DeleteRecordsRequestTopicPartition{Partition: p, Offset: -1})
	}
	response, err := request.RequestWith(w.Context(), w.kafka)
	check(w.T, err)
	for _, p := range response.Topics[0].Partitions {
		if check(w.T, kerr.ErrorForCode(p.ErrorCode)); p.LowWatermark == 0 {
			w.Fatalf("partition %d has kept its records", p.Partition)
		}
	}
}
