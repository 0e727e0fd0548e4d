package outbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// ErrPruned is wrapped, with [ErrRefused], if events that are to be published again may have left the outbox.
var ErrPruned = errors.New("events may have been pruned")

// ErrNoTopic is wrapped, with [ErrRefused], if RepublishOptions.Topic does not cover a row that needs it.
var ErrNoTopic = errors.New("no topic is given")

// RepublishOptions say which events are published again.
type RepublishOptions struct {
	// Since is the earliest time of insertion, by the database's clock. An event is inserted before its
	// commit, so go back from the first event that may be missing by more than the longest transaction.
	Since time.Time
	// AllowPruned publishes the events that are left, in the place of [ErrPruned].
	AllowPruned bool
	// Topic is required for a service's own table with the columns of Debezium's outbox router, and is
	// refused for the library's. It returns the topic of an aggregatetype, or "" if it knows none.
	Topic func(aggregateType string) string
	// Progress, if set, receives the number of events that the broker has acknowledged so far.
	Progress func(events int64)
}

// Republish publishes the events of an outbox with change data capture again, in the order of
// each aggregate, and returns how many the broker has acknowledged. It changes nothing in the
// database. It stops at an event that the broker does not store, so no later event of its aggregate overtakes.
//
// Republish reads the whole table in one snapshot, which holds up vacuum meanwhile. It needs the right
// to read the tables and their sequence. A publisher that is no [OrderedPublisher] gets one event of an
// aggregate in each call, which is slow for a busy aggregate.
//
// The pruner deletes by age, so the outbox is complete from the time of its first row. An earlier time
// gives [ErrPruned], unless no row was ever removed. The database cannot tell a pruned row from a quiet
// period, so an emptied table gives that error too.
//
// The rows of a service's own table go out in the order of the envelope's writer_epoch and
// aggregate_version, with the text of payload as the value. Such a table never shows that no row was
// removed.
func Republish[Tx any](ctx context.Context, db pavedroad.DB[Tx], publisher Publisher, options RepublishOptions) (events int64, err error) {
	if publisher == nil || options.Since.IsZero() {
		return 0, failed(refuse("republishing needs a publisher, and the time to start at"))
	}
	err = operationOn(driver.DB[Tx](db)).alone(ctx, sql.LevelRepeatableRead, func(q driver.Querier, s state) (err error) {
		if s.closed() {
			return s.refuseClosed()
		}
		events, err = options.republish(ctx, q, s, publisher)
		return err
	})
	return events, failed(err)
}

// The events of an old primary may be unknown to the new one.
func (s state) refuseClosed() error {
	if s.last.Pending && s.last.Epoch == s.fence {
		return refuse("the recovery of database %s has not finished; repeat it", s.database)
	}
	return refuse("database %s is fenced at epoch %d, as an old primary is; connect to the new primary, or if this is the one, recover it with epoch %d",
		s.database, s.fence, s.fence+1)
}

const (
	sinceTime = ` FROM outbox WHERE created_at >= $1::text::timestamptz`

	republishAttempts = 3
	republishTimeout  = 10 * time.Second // of an attempt
)

// check reports whether events since the time may have been pruned, if that is allowed.
// Pruning goes by age, so no event after the first row's time is missing.
func (o RepublishOptions) check(ctx context.Context, q driver.Querier, s state) (pruned bool, err error) {
	var future, relayed, whole bool
	var first sql.NullTime
	err = driver.QueryRow(ctx, q, []any{&future, &first, &whole, &relayed},
		`SELECT $1::text::timestamptz > clock_timestamp(), * FROM (`+s.selectHorizon+`) horizon`, stamp(o.Since))
	complete := whole || first.Valid && !first.Time.After(o.Since)
	switch {
	case err != nil:
		return false, err
	case s.isLibrary && o.Topic != nil:
		return false, refuse("each row of this outbox names its topic, so give none")
	case future:
		return false, refuse("%s is in the future, by the database's clock", stamp(o.Since))
	case relayed:
		return false, refuse("a relay has left events in outbox_dead_letters, which later events would overtake; let the relay publish them first")
	case complete || o.AllowPruned:
		return !complete, nil
	case !first.Valid:
		return true, refuse("%w: the outbox is empty, and may have had events", ErrPruned)
	}
	return true, refuse("%w: the outbox is known to be complete only since %s, not since %s", ErrPruned, stamp(first.Time), stamp(o.Since))
}

// topicOf takes the value of a row's routing column.
func (o RepublishOptions) topicOf(route string) string {
	if o.Topic == nil {
		return route
	}
	return o.Topic(route)
}

// survey returns the number and the topics of the events to publish. It refuses rows without a topic or an order.
func (o RepublishOptions) survey(ctx context.Context, q driver.Querier, s state) (events int64, topics []string, err error) {
	err = q.Query(ctx, func(row driver.Row) error {
		var route string
		var rows, versions int64
		switch err := row.Scan(&route, &rows, &versions); {
		case err != nil:
			return err
		case !s.isLibrary && (o.Topic == nil || o.Topic(route) == ""):
			return refuse("%w for aggregatetype %q", ErrNoTopic, route)
		case versions < rows:
			return refuse("%d rows of aggregatetype %q have no aggregate_version in their payload, so their order is unknown", rows-versions, route)
		}
		events += rows
		topics = append(topics, o.topicOf(route))
		return nil
	}, `SELECT `+s.route+`::text, count(*), count(`+s.rowVersion+`)`+sinceTime+` GROUP BY 1`, stamp(o.Since))
	slices.Sort(topics)
	return events, slices.Compact(topics), err
}

// republish needs one snapshot: in it no pruner takes a row, and no event appears without its predecessors.
// Unless the publisher keeps order, a call ends before the second event of an aggregate.
func (o RepublishOptions) republish(ctx context.Context, q driver.Querier, s state, publisher Publisher) (events int64, err error) {
	if _, err := o.check(ctx, q, s); err != nil {
		return 0, err
	}
	if !s.isLibrary {
		if _, _, err := o.survey(ctx, q, s); err != nil {
			return 0, err
		}
	}
	var batch []Message
	size, keys := 0, map[string]bool{}
	flush := func() error {
		if err := deliver(ctx, publisher, batch); err != nil {
			return err
		}
		if events += int64(len(batch)); o.Progress != nil {
			o.Progress(events)
		}
		batch, size = nil, 0
		clear(keys)
		return nil
	}
	err = queryInPages(ctx, q, func(row driver.Row) error {
		var m Message
		err := row.Scan(&m.ID, &m.Topic, &m.Key, &m.Value)
		m.Topic = o.topicOf(m.Topic)
		mayOvertake := keys[m.Key] && !keepsOrder(publisher)
		if err == nil && (mayOvertake || len(batch) == batchEvents || size >= batchBytes) {
			err = flush()
		}
		batch, size, keys[m.Key] = append(batch, m), size+len(m.Value), true
		return err
	}, `SELECT id::text, `+s.route+`::text, aggregateid::text, payload::text`+sinceTime+` ORDER BY `+s.order, stamp(o.Since))
	if err == nil {
		err = flush()
	}
	return events, err
}

// queryInPages reads through a cursor, so that an error of each leaves few rows unread. Cancelling a
// long query instead closes the connection, and the server frees its locks only some time later.
func queryInPages(ctx context.Context, q driver.Querier, each func(driver.Row) error, statement string, args ...any) error {
	if _, err := q.Exec(ctx, `DECLARE pages NO SCROLL CURSOR FOR `+statement, args...); err != nil {
		return err
	}
	for {
		rows := 0
		err := q.Query(ctx, func(row driver.Row) error {
			rows++
			return each(row)
		}, fmt.Sprintf(`FETCH %d FROM pages`, batchEvents))
		if err != nil || rows < batchEvents {
			return err
		}
	}
}

// deliver returns nil once the broker has all messages. It sends those that failed again, in their order.
func deliver(ctx context.Context, publisher Publisher, messages []Message) error {
	for attempt := 1; len(messages) > 0; attempt++ {
		limited, cancel := context.WithTimeout(ctx, republishTimeout)
		results := publisher.Publish(limited, messages)
		cancel()
		if len(results) != len(messages) {
			return fmt.Errorf("the publisher returned %d results for %d messages", len(results), len(messages))
		}
		var again []Message
		for i, err := range results {
			if err == nil {
				continue
			} else if ctx.Err() != nil {
				return ctx.Err()
			} else if attempt == republishAttempts || !isFailure(err) {
				// The cause is not wrapped: the timeout of an attempt is not the caller's.
				return fmt.Errorf("publishing event %s to %s: %v; remove the cause and repeat", messages[i].ID, messages[i].Topic, err)
			}
			again = append(again, messages[i])
		}
		if messages = again; len(messages) > 0 {
			sleep.For(ctx, time.Duration(attempt)*minBackoff)
		}
	}
	return nil
}
