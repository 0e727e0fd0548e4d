package live

import (
	"encoding/json"
	"errors"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/envelope"
)

func TestLive(t *testing.T) {
	options := Options{Examples: "../../../examples", Bin: t.TempDir()}
	if err := Build(t.Context(), options.Examples, options.Bin); err != nil {
		t.Fatal(err)
	}
	start := func(t *testing.T, options Options) (*System, *Client) {
		t.Parallel()
		s, err := Start(t.Context(), options)
		if errors.Is(err, exec.ErrNotFound) {
			t.Skip(err)
		} else if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(s.Close)
		client, err := s.NewClient(t.Context())
		must(t, err)
		return s, client
	}

	t.Run("demo", func(t *testing.T) {
		s, client := start(t, options)
		var story strings.Builder
		report, err := s.Demo(t.Context(), client, &story)
		must(t, err)
		if report.Err() != nil || report.Duplicates < 2 {
			t.Fatalf("want no fault, and a duplicate on each topic:\n%s", report)
		}
		for _, want := range []string{"has 0 payments", "2 calls with one key, and made 1 charge", "still has 1 row", "made 1 shipment", "booked 2 entries",
			"origin        topic ledger.entries, partition", "behind it     1 parked", ": applied", "has 0 dead letters, and has booked 6 entries"} {
			if !strings.Contains(story.String(), want) {
				t.Errorf("the story lacks %q:\n%s", want, &story)
			}
		}
		testPlantedFaults(t, s, client)
	})

	t.Run("short soak", func(t *testing.T) {
		strict := options
		strict.Strict = true
		s, client := start(t, strict)
		report, err := s.Soak(t.Context(), client, Plan{Duration: 8 * time.Second, Kills: 4, Rate: 20, Seed: 1, BusyAccount: true, Progress: t.Output()})
		must(t, err)
		if report.Err() != nil {
			t.Error(report)
		}
	})

	t.Run("without dedup", func(t *testing.T) {
		s, client := start(t, options)
		must(t, s.DisableDedup(t.Context()))
		report, err := s.Demo(t.Context(), client, new(strings.Builder))
		must(t, err)
		wantFault(t, report, Double, "shipment of")
		wantFault(t, report, Mismatch, "billing")
	})
}

// testPlantedFaults damages the result of the demo, in a transaction that is rolled back or in a copy of the evidence.
func testPlantedFaults(t *testing.T, s *System, client *Client) {
	clean, err := s.gather(t.Context(), client)
	must(t, err)
	editEvents := func(topic string, edit func([]envelope.Envelope) []envelope.Envelope) func(*evidence) {
		return func(e *evidence) { e.events[topic] = edit(slices.Clone(e.events[topic])) }
	}
	another := func(version int64) func([]envelope.Envelope) []envelope.Envelope {
		return func(events []envelope.Envelope) []envelope.Envelope {
			e := events[0]
			e.EventID, e.AggregateVersion = envelope.NewEventID(), version
			return append(events, e)
		}
	}
	for _, c := range []struct {
		fault        Fault
		about        string
		service, sql string
		edit         func(*evidence)
	}{
		{Lost, "order ref", "orders", "DELETE FROM payments; DELETE FROM orders", nil},
		{Double, "order ref", "orders", "INSERT INTO orders SELECT 'copy', tenant, reference, sku, quantity, amount_minor, currency, status, version FROM orders", nil},
		{Ghost, "order other", "orders", "UPDATE orders SET reference = 'other'", nil},
		{Lost, "compensation of", "orders", "UPDATE orders SET status = 'paying'", nil},
		{Ghost, "refund for", "orders", "INSERT INTO wallet VALUES ('other', 'refund')", nil},
		{Mismatch, "net debit for", "orders", "INSERT INTO wallet SELECT order_id, 'debit' FROM payments", nil},
		{Lost, "payment of", "orders", "DELETE FROM payments", nil},
		{Double, "payment of", "orders", "INSERT INTO payments SELECT 'copy', order_id, charge_id FROM payments", nil},
		{Ghost, "charge for", "orders", "DELETE FROM payments", nil},
		{Lost, "charge for", "", "", func(e *evidence) { e.charges = nil }},
		{Double, "charge for", "", "", func(e *evidence) { e.charges = slices.Repeat(e.charges, 2) }},
		{Ghost, "event of order", "orders", "UPDATE orders SET version = 1", nil},
		{Lost, "event of order", "", "", editEvents(OrdersTopic, func(events []envelope.Envelope) []envelope.Envelope { return events[:1] })},
		{Double, "event of order", "", "", editEvents(OrdersTopic, another(1))},
		{Lost, "shipment of", "fulfillment", "DELETE FROM shipments", nil},
		{Mismatch, "shipment of", "fulfillment", "UPDATE shipments SET quantity = 9", nil},
		{Lost, "account ref", "ledger", "DELETE FROM accounts WHERE entry_seq = 0", nil},
		{Lost, "transfer ref", "ledger", "DELETE FROM ledger_entries; DELETE FROM transfers", nil},
		{Double, "transfer ref", "ledger", `INSERT INTO transfers (tenant, from_account_id, to_account_id, amount_minor, currency, reference)
			SELECT tenant, from_account_id, to_account_id, amount_minor, currency, reference FROM transfers`, nil},
		{Lost, "entry of transfer", "ledger", "DELETE FROM ledger_entries WHERE amount_minor > 0", nil},
		{Lost, "event of account", "", "", func(e *evidence) { e.events[LedgerTopic] = nil }},
		{Ghost, "event of account", "", "", editEvents(LedgerTopic, another(9))},
		{Lost, "billing", "billing", "DELETE FROM billing_accounts", nil},
		{Mismatch, "billing", "billing", "UPDATE billing_accounts SET fees_minor = 2 * fees_minor", nil},
		{Gap, "account", "ledger", "UPDATE ledger_entries SET entry_seq = 10 * entry_seq; UPDATE accounts SET entry_seq = 10 * entry_seq", nil},
		{Unbalanced, "currency EUR", "ledger", "UPDATE ledger_entries SET amount_minor = amount_minor + 1", nil},
		{Unbalanced, "account", "ledger", "UPDATE accounts SET balance_minor = 0", nil},
		{Stuck, "orders: key", "orders", "UPDATE idempotency_keys SET status = 'in_progress'", nil},
		{Stuck, "ledger: event", "ledger", `INSERT INTO outbox_dead_letters (seq, id, topic, aggregatetype, aggregateid, aggregate_version, writer_epoch, type, payload, created_at)
			VALUES (1, gen_random_uuid(), 't', 'a', '1', 1, 1, 'e', '{}', now())`, nil},
		{Stuck, "billing: event", "billing", `INSERT INTO inbox_dead_letters (consumer, digest, aggregate_type, aggregate_id, writer_epoch, aggregate_version, status, reason, record)
			VALUES ('billing', '', 'a', '1', 1, 1, 'dead', '', '')`, nil},
		{Invalid, OrdersTopic + ": read 0 of", "", "", func(e *evidence) { e.validations = nil }},
	} {
		t.Run(string(c.fault)+" "+c.about, func(t *testing.T) {
			e := *clean
			e.db, e.events = maps.Clone(e.db), maps.Clone(e.events)
			if c.edit != nil {
				c.edit(&e)
			} else {
				tx, err := s.DB[c.service].Begin(t.Context())
				must(t, err)
				defer tx.Rollback(t.Context())
				_, err = tx.Exec(t.Context(), c.sql)
				must(t, err)
				e.db[c.service] = tx
			}
			report, err := e.check(t.Context())
			must(t, err)
			wantFault(t, report, c.fault, c.about)
		})
	}

	t.Run("evctl validate", func(t *testing.T) {
		events := clean.events[OrdersTopic]
		skipping := events[len(events)-1]
		skipping.EventID, skipping.AggregateVersion = envelope.NewEventID(), 4
		invalid := skipping
		invalid.EventID, invalid.AggregateVersion, invalid.Payload = envelope.NewEventID(), 5, []byte(`{}`)
		for _, e := range []envelope.Envelope{skipping, invalid} {
			value, err := json.Marshal(e)
			must(t, err)
			must(t, s.kafka.ProduceSync(t.Context(), &kgo.Record{Topic: OrdersTopic, Key: []byte(e.AggregateID), Value: value}).FirstErr())
		}
		report, err := s.Check(t.Context(), client)
		must(t, err)
		wantFault(t, report, Gap, OrdersTopic)
		wantFault(t, report, Invalid, OrdersTopic+": envelope/payload-valid")
	})
}

func wantFault(t *testing.T, report *Report, fault Fault, prefix string) {
	t.Helper()
	if report.Err() == nil || !slices.ContainsFunc(report.Faults[fault], func(text string) bool { return strings.HasPrefix(text, prefix) }) {
		t.Errorf("want %q among %s:\n%s", prefix, fault, report)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
