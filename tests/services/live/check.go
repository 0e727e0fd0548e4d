package live

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/envelope"
)

const drainLimit = time.Minute

// A chain is a producer, its topic, and the consumer whose group has the consumer's name.
type chain struct{ producer, topic, consumer string }

func chains() []chain {
	return []chain{{"orders", OrdersTopic, "fulfillment"}, {"ledger", LedgerTopic, "billing"}}
}

// DisableDedup makes the consumers forget what they have applied, with triggers on the inbox's tables:
// each event id is deleted at once, and each aggregate stays in epoch 0, which any event comes after.
func (s *System) DisableDedup(ctx context.Context) error {
	for _, c := range chains() {
		if _, err := s.DB[c.consumer].Exec(ctx, `
			CREATE FUNCTION forget_events() RETURNS trigger LANGUAGE plpgsql AS
				'BEGIN DELETE FROM inbox WHERE event_id = NEW.event_id; RETURN NULL; END';
			CREATE TRIGGER forget AFTER INSERT ON inbox FOR EACH ROW EXECUTE FUNCTION forget_events();
			CREATE FUNCTION forget_epoch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.writer_epoch := 0; RETURN NEW; END';
			CREATE TRIGGER forget BEFORE UPDATE ON inbox_aggregates FOR EACH ROW EXECUTE FUNCTION forget_epoch()`); err != nil {
			return err
		}
	}
	return nil
}

// Drain waits until the outboxes are empty and the consumers have committed the ends of their topics.
func (s *System) Drain(ctx context.Context) error {
	for _, c := range chains() {
		var last error // a pool's first queries after a crash fail
		err := poll(ctx, c.producer+" and "+c.consumer+" to catch up", drainLimit, func() (bool, error) {
			var backlog int64
			last = s.DB[c.producer].QueryRow(ctx, "SELECT count(*) FROM outbox").Scan(&backlog)
			if last == nil && backlog == 0 {
				backlog, last = s.lag(ctx, c.consumer, c.topic)
			}
			return last == nil && backlog == 0, s.failure()
		})
		if err != nil {
			return errors.Join(err, last)
		}
	}
	return nil
}

// Check drains the system, and compares each cause with its effect: what the client was told, the
// databases, the vendor's charges and the topics. The client must be idle.
func (s *System) Check(ctx context.Context, client *Client) (*Report, error) {
	stuck := s.Drain(ctx)
	e, err := s.gather(ctx, client)
	if err != nil {
		return nil, errors.Join(stuck, err)
	}
	report, err := e.check(ctx)
	if err == nil && stuck != nil {
		report.add(Stuck, "%v", stuck)
	}
	return report, err
}

type querier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}

// evidence is everything that a check reads.
type evidence struct {
	db           map[string]querier // by service
	acknowledged map[string][]fact
	charges      []Charge
	events       map[string][]envelope.Envelope // by topic
	validations  map[string]Validation          // by topic
	requests     string                         // the client's counts
}

func (s *System) gather(ctx context.Context, c *Client) (e *evidence, err error) {
	e = &evidence{db: map[string]querier{}, acknowledged: c.acknowledged, charges: s.Vendor.Charges(),
		events: map[string][]envelope.Envelope{}, validations: map[string]Validation{}}
	e.requests = fmt.Sprintf("requests: %d answered, of which %d refusals and %d stored responses; %d unknown outcomes repeated with the same key",
		c.answered.Load(), c.refused.Load(), c.replayed.Load(), c.unknown.Load())
	for name, pool := range s.DB {
		e.db[name] = pool
	}
	for _, c := range chains() {
		if e.events[c.topic], err = s.Events(ctx, c.topic); err != nil {
			return nil, err
		}
		if e.validations[c.topic], err = s.Validate(ctx, c.producer, c.topic); err != nil {
			return nil, err
		}
	}
	return e, nil
}

func (e *evidence) check(ctx context.Context) (*Report, error) {
	var failure error
	r := &Report{Faults: map[Fault][]string{}}
	// rows returns a fact for each row of FROM: key and values are lists of SQL expressions.
	rows := func(service, key, values, from string) []fact {
		result, _ := e.db[service].Query(ctx, fmt.Sprintf("SELECT concat_ws('/', %s), concat_ws(' ', %s) FROM %s ORDER BY 1", key, values, from)) // CollectRows has the error
		facts, err := pgx.CollectRows(result, pgx.RowToStructByPos[fact])
		failure = errors.Join(failure, err)
		return facts
	}
	// none reports each row.
	none := func(fault Fault, what string, facts []fact) {
		for _, f := range facts {
			r.add(fault, "%s %s: %s", what, f.Key, f.Value)
		}
	}

	orders := rows("orders", "reference", "order_id, amount_minor", "orders")
	shipments := rows("fulfillment", "order_id", "sku, quantity", "shipments")
	var charges []fact
	calls := 0
	for _, c := range e.charges {
		charges, calls = append(charges, newFact(c.OrderID, c.ID, c.Amount)), calls+c.Calls
	}
	r.compare("order", e.acknowledged["order"], orders)
	r.compare("payment of", e.acknowledged["payment"], rows("orders", "order_id", "charge_id", "payments"))
	r.compare("charge for", rows("orders", "order_id", "charge_id, amount_minor", "payments JOIN orders USING (order_id)"), charges)
	none(Lost, "compensation of", rows("orders", "order_id", "status", "orders WHERE status = 'paying'"))
	r.compare("refund for", e.acknowledged["decline"], rows("orders", "order_id", "kind", "wallet WHERE kind = 'refund'"))
	r.compare("net debit for", rows("orders", "order_id", "1", "payments"), rows("orders", "order_id", "debits",
		"(SELECT order_id, sum(CASE kind WHEN 'debit' THEN 1 ELSE -1 END) debits FROM wallet GROUP BY 1) net WHERE debits <> 0"))
	r.compare("event of order", rows("orders", "order_id, v", "(ARRAY['order.placed', 'order.paid'])[v], amount_minor", "orders, generate_series(1, version) v"), distinct(e.events[OrdersTopic]))
	r.compare("shipment of", rows("orders", "order_id", "sku, quantity", "orders WHERE order_id IN (SELECT order_id FROM payments)"), shipments)

	transfers := rows("ledger", "reference", "transfer_id, from_account_id, to_account_id, amount_minor", "transfers")
	entries := rows("ledger", "account_id, entry_seq", "'ledger.entry_posted', amount_minor", "ledger_entries")
	r.compare("account", e.acknowledged["account"], rows("ledger", "reference", "account_id", "accounts"))
	r.compare("transfer", e.acknowledged["transfer"], transfers)
	r.compare("entry of transfer",
		rows("ledger", "transfer_id, account", "amount", "transfers, LATERAL (VALUES (from_account_id, -amount_minor), (to_account_id, amount_minor)) leg (account, amount)"),
		rows("ledger", "transfer_id, account_id", "amount_minor", "ledger_entries"))
	r.compare("event of account", entries, distinct(e.events[LedgerTopic]))
	billed := rows("billing", "account_id", "entries, balance_minor, fees_minor", "billing_accounts")
	r.compare("billing (entries, balance, fees) of account",
		rows("ledger", "account_id", "count(*), sum(amount_minor), 10 * count(*) FILTER (WHERE amount_minor < 0)", "ledger_entries GROUP BY account_id"), billed)
	none(Gap, "account", rows("ledger", "account_id", "'no entry', n",
		"(SELECT account_id, generate_series(1, entry_seq) FROM accounts EXCEPT SELECT account_id, entry_seq FROM ledger_entries) missing (account_id, n)"))
	none(Unbalanced, "currency", rows("ledger", "currency", "'the entries sum to', sum(amount_minor)",
		"ledger_entries JOIN accounts USING (account_id) GROUP BY currency HAVING sum(amount_minor) <> 0"))
	none(Unbalanced, "account", rows("ledger", "account_id", "'has the balance', balance_minor",
		"accounts a WHERE balance_minor <> (SELECT coalesce(sum(amount_minor), 0) FROM ledger_entries WHERE account_id = a.account_id)"))

	r.Counts = []string{e.requests,
		fmt.Sprintf("orders: %d; charges: %d, from %d calls to the vendor; shipments: %d", len(orders), len(charges), calls, len(shipments)),
		fmt.Sprintf("declined payments, each with a debit and a refund: %d", len(e.acknowledged["decline"])),
		fmt.Sprintf("transfers: %d; ledger entries: %d; accounts compared with billing: %d", len(transfers), len(entries), len(billed))}
	for _, c := range chains() {
		none(Stuck, c.producer+": key", rows(c.producer, "idem_key", "status", "idempotency_keys WHERE status = 'in_progress'"))
		none(Stuck, c.producer+": event", rows(c.producer, "id", "reason", "outbox_dead_letters"))
		none(Stuck, c.consumer+": event", rows(c.consumer, "event_id", "status, reason", "inbox_dead_letters"))
		records, validation := len(e.events[c.topic]), e.validations[c.topic]
		for _, f := range validation.Findings {
			if f.Rule == "envelope/version-gap" {
				r.add(Gap, "%s: %s", c.topic, f.Message)
			} else {
				r.add(Invalid, "%s: %s: %s", c.topic, f.Rule, f.Message)
			}
		}
		if validation.Events != records {
			r.add(Invalid, "%s: read %d of %d records", c.topic, validation.Events, records)
		}
		duplicates := records - len(distinct(e.events[c.topic]))
		r.Duplicates += duplicates
		r.Counts = append(r.Counts, fmt.Sprintf("%s: %d records, of which %d redeliveries; evctl validate read %d", c.topic, records, duplicates, validation.Events))
	}
	return r, failure
}

// distinct returns a fact for each event of a topic. A redelivery has the id of an earlier record.
func distinct(events []envelope.Envelope) (facts []fact) {
	seen := map[string]bool{}
	for _, event := range events {
		if seen[event.EventID] {
			continue
		}
		seen[event.EventID] = true
		var payload struct {
			Amount int64 `json:"amount_minor"`
		}
		json.Unmarshal(event.Payload, &payload) // a missing amount is a mismatch
		facts = append(facts, newFact(fmt.Sprintf("%s/%d", event.AggregateID, event.AggregateVersion), event.EventType, payload.Amount))
	}
	return facts
}
