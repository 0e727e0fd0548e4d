// Package runbook runs docs/operations/runbook.md. For each section it makes the alerts fire, runs the
// section's commands, and waits for the alerts to end.
package runbook

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

func TestRunbook(t *testing.T) {
	scenarios := map[string]func(*world){
		"dead-letters":                    deadLetters,
		"a-consumer-is-down":              consumerDown,
		"a-consumer-stands-still":         consumerStandsStill,
		"dropped-writes":                  droppedWrites,
		"billing-differs-from-the-ledger": billingDiffers,
		"billing-is-not-reconciled":       notReconciled,
		"the-outbox-is-behind":            outboxBehind,
		"the-slot-is-behind":              slotLost,
		"stuck-operations":                stuckOperations,
		"unknown-outcomes":                unknownOutcomes,
		"a-client-misuses-keys":           misusedKeys,
		"a-client-gets-many-replays":      manyReplays,
	}
	sections := readPage(t)
	for _, program := range []string{"psql", "curl"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip("install " + program)
		}
	}
	bin, server := t.TempDir(), pgtest.Shared(t)
	var builds sync.WaitGroup
	for _, name := range []string{"billing", "fulfillment", "ledger"} {
		builds.Go(func() {
			if out, err := exec.Command("go", "-C", "../../../examples/"+name, "build", "-ldflags=-w", "-o", filepath.Join(bin, name)).CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
	if builds.Wait(); t.Failed() {
		return
	}
	path := strings.Join([]string{bin, filepath.Dir(evctltest.Path(t)), os.Getenv("PATH")}, ":")
	for _, s := range sections {
		t.Run(s.anchor, func(t *testing.T) {
			t.Parallel()
			if scenarios[s.anchor] == nil {
				t.Fatal("the section has no scenario")
			}
			w := newWorld(t, s, path, server)
			scenarios[s.anchor](w)
			for _, step := range s.steps {
				if !w.ran[step] {
					t.Errorf("the scenario does not run:\n%s", step)
				}
			}
		})
	}
}

func deadLetters(w *world) {
	resolve := func(status, words string) {
		w.Helper()
		w.env["GROUP"] = regexp.MustCompile(`\bg[0-9a-f]{8}\b`).FindString(w.run(w.step("dead-letters ls"), 0, status))
		w.run(w.step(words), 0)
		w.awaitAlerts(false)
	}
	w.ledger()
	w.transfer()
	w.transfer()
	w.sql(`DELETE FROM outbox WHERE aggregateid = '1' AND aggregate_version = 1`)
	w.start("ledger relay &")
	w.billing()
	w.awaitAlerts(true)
	resolve("gap", "dead-letters force")
	w.awaitFees(1)

	const bug = `ALTER TABLE billing_accounts ADD CONSTRAINT bug CHECK (fees_minor = 0) NOT VALID`
	w.sql(bug)
	w.transfer()
	w.awaitAlerts(true)
	w.sql(`ALTER TABLE billing_accounts DROP CONSTRAINT bug`)
	resolve("dead", "dead-letters replay")
	w.awaitFees(2)

	w.sql(bug)
	w.transfer()
	w.awaitAlerts(true)
	resolve("dead", "dead-letters discard")
	w.run("cat quarantine.yaml", 0, "event_id", w.env["WHY"])
}

func consumerDown(w *world) {
	w.env["DATABASE_URL"] = w.server.Database(w)
	w.start("fulfillment &")()
	w.awaitAlerts(true)
	w.start(w.step("fulfillment &"))
	w.awaitAlerts(false)
}

func consumerStandsStill(w *world) {
	w.env["DATABASE_URL"] = w.server.Database(w)
	w.start("fulfillment &")
	w.awaitAlerts(false)
	blocker, err := pgx.Connect(w.Context(), w.env["DATABASE_URL"])
	check(w.T, err)
	_, err = blocker.Exec(w.Context(), `BEGIN; LOCK TABLE inbox_dead_letters IN SHARE MODE`)
	check(w.T, err)
	producer, err := kgo.NewClient(kgo.SeedBrokers(w.env["KAFKA_BROKERS"]))
	check(w.T, err)
	defer producer.Close()
	for range 1001 {
		producer.Produce(w.Context(), &kgo.Record{Topic: "orders.events", Value: []byte("malformed")}, nil)
	}
	w.awaitAlerts(true)
	w.run(w.step("curl"), 0, `topic="orders.events"} 1001`)
	check(w.T, blocker.Close(w.Context()))
	w.awaitAlerts(false)
}

func billingDiffers(w *world) {
	w.ledger()
	w.transfer()
	w.env["LEDGER_TOKENS"], w.env["SINCE"] = "secret", "2h"
	stop := w.billing()
	w.awaitAlerts(true)
	w.run(w.step("billing reconcile"), 1, `account "1" is missing`)
	w.run(w.step("outbox republish"), 0)
	w.await("billing to agree", func() bool { return w.shell(w.step("billing reconcile")).Run() == nil })
	stop()
	w.start("billing &")
	w.await("a reconciliation", func() bool {
		return regexp.MustCompile(`(?m)^billing_reconciliation_timestamp_seconds [1-9]`).MatchString(w.get("/metrics"))
	})
	w.awaitAlerts(false)
}

func notReconciled(w *world) {
	w.ledger()
	w.env["LEDGER_TOKENS"] = "revoked"
	stop := w.billing()
	w.run(w.step("billing reconcile"), 3, "401")
	w.awaitAlerts(true)
	stop()
	w.env["LEDGER_TOKENS"] = "secret"
	w.start(w.step("billing &"))
	w.awaitAlerts(false)
}

func outboxBehind(w *world) {
	w.ledger()
	w.transfer()
	w.sql(`UPDATE outbox SET created_at = now() - interval '2 minutes'`)
	w.awaitAlerts(true)
	w.run(w.step("outbox status"), 1, "check the relay")
	stop := w.start(w.step("ledger relay &"))
	w.awaitAlerts(false)
	w.run(w.step("outbox status"), 0)
	stop()

	w.transfer()
	w.env["WRONG_TOPIC"], w.env["TOPIC"] = "ledger.entrys", "ledger.entries"
	w.sql(`UPDATE outbox SET created_at = now() - interval '2 minutes', topic = CASE aggregateid WHEN '1' THEN 'ledger.entrys' ELSE 'gone' END`)
	w.start(w.step("ledger relay &"))
	w.await("two dead letters", func() bool { return w.sql(`SELECT count(reason) FROM outbox_dead_letters`) == "2" })
	w.awaitAlerts(true)
	w.run(w.step("outbox status"), 1, "outbox_dead_letters")
	w.run(w.step("SELECT"), 0, "ledger.entrys", "gone")
	w.env["SEQ"] = w.sql(`SELECT seq FROM outbox_dead_letters WHERE topic = 'gone'`)
	w.run(w.step("UPDATE"), 0, "UPDATE 1")
	w.run(w.step("DELETE"), 0, "DELETE 1", "amount_minor")
	w.billing()
	w.awaitFees(2)
	w.env["SERVICE"], w.env["DATABASE_URL"] = w.env["LEDGER_URL"], w.env["LEDGER_DATABASE_URL"]
	w.awaitAlerts(false)
	w.run(w.step("outbox status"), 0)
}

// The slot is lost with far less lag than the alert's limit.
func slotLost(w *world) {
	w.server = &pgtest.New(w, "wal_level=logical", "max_slot_wal_keep_size=1MB").Cluster
	w.ledger()
	w.sql(`SELECT pg_create_logical_replication_slot('ledger_outbox', 'pgoutput')`)
	w.awaitAlerts(false)
	w.transfer()
	w.await("the loss of the slot", func() bool {
		return strings.HasSuffix(w.sql(`SELECT pg_switch_wal(); CHECKPOINT; SELECT wal_status FROM pg_replication_slots`), "lost")
	})
	w.awaitAlerts(true)
	w.run(w.step("outbox status"), 1, "lost")
	w.env["SINCE"] = "2h"
	w.run(w.step("outbox recover")+" --yes", 0) // the test has no terminal
	w.awaitAlerts(false)
	w.billing()
	w.awaitFees(1)
}
