package live

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/envelope"
)

const (
	// AuditTopic has no consumer. The soak writes its events into the outbox of orders.
	AuditTopic = "orders.audit"
	audited    = 50 // aggregates

	poisonSKU = "poison"

	// An aggregate steps aside within ten seconds in the relay, and again in the consumer.
	stepAsideLimit = 20 * time.Second
)

// A sickness makes some aggregates fail until it is cured: the broker refuses AuditTopic, fulfillment
// cannot ship one article, and billing cannot book one account.
type sickness struct {
	*System
	client   *Client
	account  int64
	versions int64 // of each audited aggregate
}

// The error has the SQLSTATE P0001, which says nothing about whether a retry can help.
const poison = `CREATE FUNCTION poison() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE EXCEPTION 'poison'; END $$;
	CREATE TRIGGER poison BEFORE INSERT ON %s FOR EACH ROW WHEN (%s) EXECUTE FUNCTION poison()`

func (s *System) infect(ctx context.Context, client *Client) (*sickness, error) {
	k := &sickness{System: s, client: client, account: client.accounts[accounts-1]}
	s.proxy.sick.Store(&sickTopic{AuditTopic, s.topicIDs[AuditTopic]})
	_, shipments := s.DB["fulfillment"].Exec(ctx, fmt.Sprintf(poison, "shipments", "NEW.sku = '"+poisonSKU+"'"))
	_, billing := s.DB["billing"].Exec(ctx, fmt.Sprintf(poison, "billing_accounts", fmt.Sprint("NEW.account_id = ", k.account)))
	return k, errors.Join(shipments, billing, k.audit(ctx, 40)) // more than a batch of the relay
}

// audit writes further versions of each audited aggregate.
func (k *sickness) audit(ctx context.Context, versions int64) error {
	_, err := k.DB["orders"].Exec(ctx, `
		INSERT INTO outbox (id, topic, aggregatetype, aggregateid, aggregate_version, type, payload)
		SELECT id, $1, 'audit', a, v, 'audited', json_build_object('event_id', id, 'aggregate_id', a::text, 'aggregate_version', v)
		FROM (SELECT gen_random_uuid() AS id, a, v FROM generate_series($2::bigint + 1, $3::bigint) v, generate_series(1, $4::int) a ORDER BY v) e`,
		AuditTopic, k.versions, k.versions+versions, audited)
	k.versions += versions
	return err
}

// count waits for a database that has just crashed.
func (s *System) count(ctx context.Context, service, query string, args ...any) (n int64, err error) {
	stuck := poll(ctx, service+"'s database", drainLimit, func() (bool, error) {
		err = s.DB[service].QueryRow(ctx, query, args...).Scan(&n)
		return err == nil, nil
	})
	return n, errors.Join(stuck, err)
}

// awaitHealthy waits until each healthy aggregate has all its effects.
func (k *sickness) awaitHealthy(ctx context.Context, limit time.Duration) error {
	return poll(ctx, "the healthy aggregates, while others fail", limit, func() (bool, error) {
		paid, err1 := k.count(ctx, "orders", "SELECT count(*) FROM payments JOIN orders USING (order_id) WHERE sku <> $1", poisonSKU)
		shipped, err2 := k.count(ctx, "fulfillment", "SELECT count(*) FROM shipments")
		posted, err3 := k.count(ctx, "ledger", "SELECT count(*) FROM ledger_entries WHERE account_id <> $1", k.account)
		billed, err4 := k.count(ctx, "billing", "SELECT coalesce(sum(entries), 0) FROM billing_accounts")
		return shipped >= paid && billed >= posted, errors.Join(err1, err2, err3, err4, k.failure())
	})
}

// overtake puts new sick events before healthy ones in both outboxes, and so in the partitions.
// It returns how long the healthy ones took after the last request.
func (k *sickness) overtake(ctx context.Context) (time.Duration, error) {
	err := k.audit(ctx, 1)
	for _, sku := range []string{poisonSKU, "mug"} {
		for range 4 * partitions {
			order, placing := k.client.place(ctx, sku, 100)
			if err = errors.Join(err, placing); err != nil {
				return 0, err
			}
			err = k.client.Pay(ctx, order, "tok_visa")
		}
	}
	for to := accounts - 1; to > 0; to-- {
		err = errors.Join(err, k.client.Transfer(ctx, 0, to, 100))
	}
	if err != nil {
		return 0, err
	}
	began := time.Now()
	err = k.awaitHealthy(ctx, stepAsideLimit)
	return time.Since(began), err
}

// cure removes the causes, and ends the back-offs as an operator would, since a long one would outlast the drain.
// It returns a line about what had failed, or an error if a part of the sickness had no effect.
func (k *sickness) cure(ctx context.Context) (string, error) {
	ends, err := k.endOffsets(ctx, AuditTopic)
	if err != nil {
		return "", err
	}
	refused := k.proxy.refused.Load()
	if refused == 0 || ends != [partitions]int64{} {
		return "", fmt.Errorf("%s was not sick: %d refusals, and the offsets %v", AuditTopic, refused, ends)
	}
	line := fmt.Sprintf("sick: %d events of %s, refused in %d requests", audited*k.versions, AuditTopic, refused)
	k.proxy.sick.Store(nil)
	_ = poll(ctx, "the relay's retries", drainLimit, func() (bool, error) { // what stays is a fault of the check
		left, err := k.count(ctx, "orders", `WITH due AS (UPDATE outbox_retries SET next_attempt_at = now() WHERE next_attempt_at > now())
			SELECT (SELECT count(*) FROM outbox) + (SELECT count(*) FROM outbox_dead_letters)`)
		return left == 0, err
	})
	for _, c := range chains() {
		held, err := k.count(ctx, c.consumer, "SELECT count(*) FROM inbox_dead_letters")
		if err == nil && held == 0 {
			err = errors.New("no event was set aside")
		}
		if err == nil {
			err = k.replay(ctx, c.consumer)
		}
		if err != nil {
			return "", fmt.Errorf("curing %s: %w", c.consumer, err)
		}
		line += fmt.Sprintf("; %d events set aside by %s", held, c.consumer)
	}
	return line, nil
}

// replay races with the consumer's own retries, so a dead letter may be gone before its turn.
// Whatever stays is a fault of the check.
func (k *sickness) replay(ctx context.Context, consumer string) error {
	if _, err := k.DB[consumer].Exec(ctx, "DROP FUNCTION poison CASCADE"); err != nil {
		return err
	}
	rows, _ := k.DB[consumer].Query(ctx, `SELECT DISTINCT ON (aggregate_id) dead_letter_id::text FROM inbox_dead_letters
		ORDER BY aggregate_id, aggregate_version`) // CollectRows has the error
	ids, err := pgx.CollectRows(rows, pgx.RowTo[string])
	for _, id := range ids {
		cmd := k.deadLetters(ctx, map[string]*Process{"fulfillment": k.Fulfillment, "billing": k.Billing}[consumer], "replay", id)
		if failure := cmd.Run(); failure != nil && cmd.ProcessState == nil {
			return failure
		}
	}
	return err
}

// check needs an idle client.
func (k *sickness) check(ctx context.Context) (*Report, error) {
	var took time.Duration
	heldUp := k.awaitHealthy(ctx, drainLimit)
	if heldUp == nil {
		took, heldUp = k.overtake(ctx)
	}
	line, err := k.cure(ctx)
	if err != nil {
		return nil, errors.Join(heldUp, err)
	}
	report, err := k.Check(ctx, k.client)
	if err != nil {
		return nil, errors.Join(heldUp, err)
	}
	if heldUp != nil {
		report.add(HeldUp, "%v", heldUp)
	}
	report.Counts = append(report.Counts, line, fmt.Sprintf("healthy events behind new sick ones: applied within %v", took.Round(time.Millisecond)))
	events, err := k.Events(ctx, AuditTopic)
	k.checkAudit(report, events)
	return report, err
}

// checkAudit requires each version once on the topic, with the first copies in order.
func (k *sickness) checkAudit(r *Report, events []envelope.Envelope) {
	var written []fact
	for a := range audited {
		for v := range k.versions {
			written = append(written, newFact(fmt.Sprintf("%d/%d", a+1, v+1), "", 0))
		}
	}
	r.compare("event of audit", written, distinct(events))
	latest := map[string]int64{}
	for _, e := range events {
		if e.AggregateVersion > latest[e.AggregateID]+1 {
			r.add(Gap, "%s: version %d of %s follows version %d", AuditTopic, e.AggregateVersion, e.AggregateID, latest[e.AggregateID])
		}
		latest[e.AggregateID] = max(latest[e.AggregateID], e.AggregateVersion)
	}
}
