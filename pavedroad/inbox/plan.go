package inbox

import (
	"context"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// The statements of a run look each row up by a scalar subquery or by a conflict, never by a join:
// a join that was planned for the empty tables of a rebuild would read the whole table later.

// A planned item is applied in its run.
type planned struct {
	*item
	event *envelope.Envelope
}

// plan locks the aggregates of a run, and marks as alone each item that is neither a duplicate nor a
// valid next event, and the items of its aggregate after it. It returns the new events before the first mark.
func (s *step[Tx]) plan(ctx context.Context, run []*item) (fresh []planned, err error) {
	steps, err := s.lockAll(ctx, run)
	if err != nil {
		return nil, err
	}
	places, err := s.lookUp(ctx, run)
	if err != nil {
		return nil, err
	}
	ended := false
	for _, it := range run {
		id, a := strings.ToLower(it.eventID), steps[it.aggregate]
		at, known := places[id]
		if it.alone = it.alone || a == nil || known && !a.identityOf(it.record, at).applied; !it.alone && !known {
			e := a.admit(it.record)
			if it.alone = e == nil; !it.alone {
				if places[id] = (place{}); s.migrated {
					places[id] = place{it.aggregate, it.version}
				}
				if !ended {
					fresh = append(fresh, planned{it, e})
				}
			}
		}
		if it.alone {
			ended = true
			delete(steps, it.aggregate)
		}
	}
	return fresh, nil
}

// admit returns the event of a record with a new id, and moves the mark in memory. It returns nil
// if a step would do anything else than apply the event.
func (s *step[Tx]) admit(r *record) *envelope.Envelope {
	if s.misplaced(r.position) != "" || s.forks(r) || s.mayRepeat(r) {
		return nil
	}
	e, err := r.event()
	if err != nil || s.reads(e) && s.validate(r) != nil {
		return nil
	}
	if r.after(s.mark) {
		s.mark = r.position
	}
	return e
}

// lockAll returns a step for each aggregate that has neither a queue nor a failure. It locks in one
// order in all instances, and does not wait for an aggregate that is being retried.
func (s *step[Tx]) lockAll(ctx context.Context, run []*item) (map[aggregate]*step[Tx], error) {
	all := map[aggregate]bool{}
	for _, it := range run {
		all[it.aggregate] = true
	}
	var kinds, ids []string
	for a := range all {
		kinds, ids = append(kinds, a.kind), append(ids, a.id)
	}
	const given, ofGiven = ` FROM unnest($2::text::text[], $3::text::text[]) AS given (kind, id)`, ` WHERE consumer = $1 AND aggregate_type = kind AND aggregate_id = id`
	troubled, aside := `NULL::boolean`, `false`
	if s.migrated {
		troubled = `(SELECT true FROM inbox_retries` + ofGiven + `)`
		aside = `EXISTS (SELECT FROM inbox_retries WHERE consumer = $1 AND next_attempt_at IS NOT NULL)`
	}
	args := []any{s.options.Name, driver.Texts(kinds), driver.Texts(ids)}
	steps := map[aggregate]*step[Tx]{}
	err := s.q.Query(ctx, func(row driver.Row) error {
		a := &step[Tx]{Consumer: s.Consumer}
		err := row.Scan(&a.kind, &a.id, &a.mark.epoch, &a.mark.version, &a.firstSeen, &s.othersAside, new(string))
		steps[a.aggregate] = a
		return err
	}, `INSERT INTO inbox_aggregates AS a (consumer, aggregate_type, aggregate_id)
		SELECT $1::text, kind, id`+given+` WHERE `+troubled+` IS NULL ORDER BY kind COLLATE "C", id COLLATE "C"
		ON CONFLICT (consumer, aggregate_type, aggregate_id) DO UPDATE SET writer_epoch = a.writer_epoch
		RETURNING aggregate_type, aggregate_id, writer_epoch, aggregate_version, first_seen, `+aside+`, (SELECT `+fmt.Sprintf(limitIdle, 4)+`)`,
		append(args, s.idle.limit().Milliseconds())...)
	if err != nil {
		return nil, err
	}
	if s.othersAside {
		s.startRetries(false)
	}
	// Only a statement after the lock sees what the previous holder has written.
	return steps, s.q.Query(ctx, func(row driver.Row) error {
		var a aggregate
		err := row.Scan(&a.kind, &a.id)
		delete(steps, a)
		return err
	}, `SELECT kind, id`+given+` WHERE `+troubled+`
		OR (SELECT true FROM inbox_dead_letters`+ofGiven+` AND status IN ('dead', 'gap', 'parked') LIMIT 1)`, args...)
}

// lookUp returns the places of the event ids that are known, and marks the items that are stored as alone.
func (s *step[Tx]) lookUp(ctx context.Context, run []*item) (map[string]place, error) {
	ids, digests := make([]string, len(run)), make([]string, len(run))
	for i, it := range run {
		ids[i], digests[i] = it.eventID, hex.EncodeToString(it.digest[:])
	}
	const ofGiven = ` WHERE consumer = $1 AND event_id = id`
	placed := `SELECT ''::text, ''::text, 0 WHERE false`
	if s.migrated {
		placed = `SELECT aggregate_type, aggregate_id, aggregate_version FROM inbox_positions` + ofGiven + ` LIMIT 1`
	}
	places := map[string]place{}
	return places, s.q.Query(ctx, func(row driver.Row) error {
		var n int
		var known, stored bool
		var at place
		if err := row.Scan(&n, &known, &stored, &at.kind, &at.id, &at.version); err != nil {
			return err
		}
		if run[n-1].alone = stored; known {
			places[strings.ToLower(ids[n-1])] = at
		}
		return nil
	}, `WITH found AS MATERIALIZED (SELECT n, id, (SELECT true FROM inbox`+ofGiven+`) IS TRUE AS known,
				(SELECT true FROM inbox_dead_letters WHERE consumer = $1 AND digest = decode(sum, 'hex')) IS TRUE AS stored
			FROM unnest($2::text::uuid[], $3::text::text[]) WITH ORDINALITY AS given (id, sum, n))
		SELECT n, known, stored, coalesce(kind, ''), coalesce(name, ''), coalesce(version, 0)
		FROM found LEFT JOIN LATERAL (`+placed+`) AS place (kind, name, version) ON true WHERE known OR stored`,
		s.options.Name, driver.Texts(ids), driver.Texts(digests))
}

// claimAll records new event ids with their positions, and moves the high-water marks. It fails if
// another aggregate has claimed one of the ids since lookUp.
func (s *step[Tx]) claimAll(ctx context.Context, fresh []planned) error {
	if len(fresh) == 0 {
		return nil
	}
	var eventIDs, kinds, ids []string
	var epochs, versions []int64
	for _, p := range fresh {
		eventIDs, kinds, ids = append(eventIDs, p.eventID), append(kinds, p.kind), append(ids, p.id)
		epochs, versions = append(epochs, p.epoch), append(versions, p.version)
	}
	statement := `WITH given AS (SELECT * FROM unnest($2::text::uuid[], $3::text::text[], $4::text::text[], $5::text::bigint[], $6::text::bigint[])
			AS given (event_id, kind, id, epoch, version)),
		claimed AS (INSERT INTO inbox (consumer, event_id) SELECT $1::text, event_id FROM given)`
	if s.migrated {
		statement += `, placed AS (INSERT INTO inbox_positions (consumer, event_id, aggregate_type, aggregate_id, aggregate_version)
			SELECT $1, event_id, kind, id, version FROM given)`
	}
	_, err := s.q.Exec(ctx, statement+` INSERT INTO inbox_aggregates AS a (consumer, aggregate_type, aggregate_id, writer_epoch, aggregate_version)
		SELECT DISTINCT ON (kind COLLATE "C", id COLLATE "C") $1, kind, id, epoch, version FROM given ORDER BY kind COLLATE "C", id COLLATE "C", epoch DESC, version DESC
		ON CONFLICT (consumer, aggregate_type, aggregate_id) DO UPDATE SET writer_epoch = excluded.writer_epoch, aggregate_version = excluded.aggregate_version
		WHERE (a.writer_epoch, a.aggregate_version) < (excluded.writer_epoch, excluded.aggregate_version)`,
		s.options.Name, driver.Texts(eventIDs), driver.Texts(kinds), driver.Texts(ids), driver.Array(epochs), driver.Array(versions))
	return err
}
