package inbox

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/evctl/evctl/internal/schema/guid"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/handling"
)

// DerivedKey returns the idempotency key for a call that a handler makes to another system. It is
// the same for every attempt, and differs by consumer, event and step. It is a UUID without a
// time, so it can be sent however old the event is. It panics unless ctx is a handler's.
//
// With the handler's context, idempotency.Transport also sends a key that starts with the event's id,
// however old the event is. Keep such a key for a call that already uses it, because a new key would
// repeat the effect.
func DerivedKey(ctx context.Context, step string) string {
	e, ok := handling.From(ctx)
	if !ok {
		panic("inbox: DerivedKey needs the context of a consumer's handler")
	}
	// The text must never change: an event that is retried after an upgrade repeats its calls.
	sum := sha256.Sum256(fmt.Appendf(nil, "%x %s %x %x %d %x", e.Consumer, strings.ToLower(e.ID), e.AggregateType, e.AggregateID, e.Version, step))
	sum[6], sum[8] = 0x80|sum[6]&0x0f, 0x80|sum[8]&0x3f
	return guid.Format([16]byte(sum[:]))
}

// An identity says what the inbox knows of a record's event id. With neither field the id is new.
type identity struct {
	applied bool  // this event was applied
	reused  error // another event was applied with the id
}

// identify ignores the epoch, since a failover may publish an event again in the next one.
func (s *step[Tx]) identify(ctx context.Context, r *record) (identity, error) {
	const ofEvent = ` WHERE consumer = $1 AND event_id = NULLIF($2, '')::uuid`
	statement := `SELECT '', '', 0 FROM inbox` + ofEvent
	if s.migrated {
		statement = `SELECT coalesce(aggregate_type, ''), coalesce(aggregate_id, ''), coalesce(aggregate_version, 0)
			FROM inbox LEFT JOIN inbox_positions USING (consumer, event_id)` + ofEvent
	}
	var at place
	switch err := driver.QueryRow(ctx, s.q, []any{&at.kind, &at.id, &at.version}, statement, s.options.Name, r.eventID); {
	case errors.Is(err, sql.ErrNoRows):
		return identity{}, nil
	case err != nil:
		return identity{}, err
	}
	return s.identityOf(r, at), nil
}

// A place is where an event id was applied. It is zero if that is not stored.
type place struct {
	aggregate
	version int64
}

// identityOf takes a record whose event id is known.
func (s *step[Tx]) identityOf(r *record, at place) identity {
	switch {
	case at.version > 0 && at != place{r.aggregate, r.version}:
		return identity{reused: fmt.Errorf("the event id was applied before, as version %d of %s %q", at.version, at.kind, at.id)}
	case at.version == 0 && r.after(s.mark) && r.version > s.mark.version: // no position is stored, but an applied event has moved the mark
		return identity{reused: errors.New("the event id was applied before, at another aggregate or version")}
	}
	return identity{applied: true}
}

// claim records a new event id with its position, and moves the high-water mark. It reports false,
// and changes nothing, if the id is known.
func (s *step[Tx]) claim(ctx context.Context, r *record) (claimed bool, err error) {
	statement := `WITH claimed AS (INSERT INTO inbox (consumer, event_id) VALUES ($1, $6) ON CONFLICT DO NOTHING RETURNING event_id),
		advanced AS (` + advanceMark + ` AND EXISTS (SELECT FROM claimed))`
	if s.migrated {
		statement += `, placed AS (INSERT INTO inbox_positions (consumer, event_id, aggregate_type, aggregate_id, aggregate_version)
			SELECT $1, event_id, $2, $3, $5 FROM claimed)`
	}
	err = driver.QueryRow(ctx, s.q, []any{&claimed}, statement+` SELECT EXISTS (SELECT FROM claimed)`, s.options.Name, r.kind, r.id, r.epoch, r.version, r.eventID)
	return claimed, err
}
