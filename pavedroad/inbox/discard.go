package inbox

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// A discard says who gave up a dead letter, and why.
type discard struct {
	By  string    `json:"by"`
	Why string    `json:"why"`
	At  time.Time `json:"at"`
	// Quarantine is true if replays must leave out the event. It is false for a record without an id,
	// for one with the id of a record that stays queued, and for one whose id or version belongs to an applied event other than its correction.
	Quarantine bool `json:"quarantine"`
	Recorded   bool `json:"recorded"` // in inbox_discards
}

// A letter is a dead letter as the admin API shows it, and as inbox_discards keeps it for ever.
// The JSON names of letter, discard, DeadLetter and Origin are therefore a stored format, and must not change.
type letter struct {
	DeadLetter
	Bytes   []byte   `json:"record,omitzero"`
	Discard *discard `json:"discard,omitzero"`
}

// Discard gives up a dead letter, and applies the events parked behind it. The version of a Dead
// or Retrying event counts as applied, unless a corrected event with that version is parked. That may
// be a copy of the event in other bytes. The version of a Gap or Parked event stays missing.
// It records no name and no reason; [Consumer.DiscardAs] does.
func (c *Consumer[Tx]) Discard(ctx context.Context, id int64) error {
	return c.DiscardAs(ctx, id, "", "")
}

// DiscardAs is [Consumer.Discard], and records who asked for it and why. [Admin] lists these records.
//
// These records are never pruned. The bytes of the event are deleted after Options.Retention.
func (c *Consumer[Tx]) DiscardAs(ctx context.Context, id int64, who, why string) error {
	_, err := c.discard(ctx, id, who, why, false)
	return err
}

// discard returns the letter, followed by its copies, once their discard has committed, also with an
// error of the events behind them. A copy is a queued record with the letter's event id and position.
func (c *Consumer[Tx]) discard(ctx context.Context, id int64, who, why string, withCopies bool) (done []*letter, err error) {
	err = c.resolve(ctx, id, func(ctx context.Context, s *step[Tx], r *record) error {
		var (
			records []*record
			letters []*letter
			inTurn  bool
		)
		d := &discard{By: retry.Storable(who), Why: retry.Storable(why), At: time.Now().UTC()}
		giveUp := func(r *record) error {
			list, err := s.listIn(ctx, s.session, false, `dead_letter_id = $2`, r.stored)
			if err != nil || len(list) == 0 {
				return cmp.Or(err, ErrNotFound)
			}
			records, letters = append(records, r), append(letters, &letter{DeadLetter: list[0], Discard: d})
			awaited, err := s.isInTurn(ctx, r)
			if inTurn = inTurn || awaited; err != nil {
				return err
			}
			reason := "discarded with status " + string(r.status)
			if who != "" || why != "" {
				reason += fmt.Sprintf(" by %s: %s", who, why)
			}
			return s.store(ctx, r, discarded, reason)
		}
		err := giveUp(r)
		if err == nil && withCopies {
			err = s.eachOfVersion(ctx, r, `event_id = NULLIF($6, '')::uuid`, r.eventID, giveUp)
		}
		if err != nil {
			return err
		}
		var correction string // is listed only with the records that arrived before it
		for _, l := range letters {
			correction = cmp.Or(correction, l.CorrectedBy)
		}
		if letters[0].isQueued() || correction != "" {
			if d.Quarantine, err = s.isAloneWithID(ctx, r); err != nil {
				return err
			}
		}
		for i, l := range letters {
			l.CorrectedBy = correction
			if err := s.recordDiscard(ctx, records[i], l); err != nil {
				return err
			}
		}
		s.committed = append(s.committed, func() { done = letters })
		if !inTurn {
			return nil
		}
		return s.giveUpVersion(ctx, r)
	})
	return done, exceptAside(err)
}

// isInTurn reports whether the aggregate waits for the event itself. A dead event is Parked while
// another operator replays it.
func (s *step[Tx]) isInTurn(ctx context.Context, r *record) (bool, error) {
	if r.status != Parked {
		return r.status == Dead || r.status == Retrying, nil
	}
	head, err := s.load(ctx, inQueue+s.firstInOrder(), s.options.Name, r.kind, r.id)
	return err == nil && head.stored == r.stored && s.misplaced(r.position) == "", err
}

// giveUpVersion moves the mark past a discarded event, unless a correction waits for its version.
func (s *step[Tx]) giveUpVersion(ctx context.Context, r *record) error {
	next, err := s.load(ctx, inQueue+s.firstInOrder(), s.options.Name, r.kind, r.id)
	if errors.Is(err, sql.ErrNoRows) {
		return s.advance(ctx, r)
	} else if err != nil {
		return err
	}
	s.involved = s.wants(r) || r.eventType == ""
	switch doubtful, err := s.mayBeForeign(ctx, next); {
	case doubtful && err == nil:
		return fmt.Errorf("%w: this Consumer would skip the events behind it; use one that reads this event's type, or theirs", ErrNotApplied)
	case err != nil || !next.after(r.position):
		return err
	}
	return s.advance(ctx, r)
}

// isAloneWithID reports whether a discarded record has an event id that no applied event has, and none in
// its aggregate's queue. Consumer.prune keeps the id of an applied event while a dead letter has it too.
func (s *step[Tx]) isAloneWithID(ctx context.Context, r *record) (bool, error) {
	id, err := s.identify(ctx, r)
	if err != nil || r.eventID == "" || id != (identity{}) {
		return false, err
	}
	queued, err := s.listIn(ctx, s.session, false, inQueue+` AND event_id = $4::text::uuid`, r.kind, r.id, r.eventID)
	return len(queued) == 0, err
}

// recordDiscard keeps the letter in inbox_discards, or else as the reason of its row.
func (s *step[Tx]) recordDiscard(ctx context.Context, r *record, l *letter) (err error) {
	d := l.Discard
	if d.Recorded, err = s.audit.Applied(ctx, s.q); err != nil {
		return err
	}
	text, err := json.Marshal(l)
	if err != nil {
		return err
	} else if !d.Recorded {
		return s.write(ctx, r, discarded, string(text))
	}
	_, err = s.q.Exec(ctx, `INSERT INTO inbox_discards (consumer, dead_letter_id, discarded_by, discarded_at, why, letter) VALUES ($1, $2, $3, $4, $5, $6::text::json)`,
		s.options.Name, r.stored, d.By, d.At, d.Why, string(text))
	return err
}

func (d DeadLetter) isQueued() bool {
	return d.Status == Dead || d.Status == Gap || d.Status == Parked || d.Status == Retrying
}

var errNoAudit = errors.New("the database lacks migration inbox/0003, or the role may not use inbox_discards; see evctl pavedroad sql inbox --database URL")

// discardedRows are the discards that inbox_dead_letters still has. The reason is the letter, or else
// the text of a discard that is in inbox_discards or was made by an older release.
const discardedRows = `SELECT consumer, dead_letter_id, 2 AS choice, CASE WHEN reason LIKE '{%' THEN reason ELSE json_build_object(
		'dead_letter_id', dead_letter_id, 'consumer', consumer, 'event_id', event_id, 'aggregate_type', aggregate_type, 'aggregate_id', aggregate_id,
		'aggregate_version', aggregate_version, 'writer_epoch', writer_epoch, 'status', status, 'first_seen', first_seen,
		'discard', json_build_object('why', reason, 'at', updated_at))::text END AS letter
	FROM inbox_dead_letters WHERE status = 'discarded' AND reason <> '` + forced + `'`

// discards returns up to limit discarded letters with an ID above after, in order of ID.
// With errNoAudit, the list lacks those whose rows are pruned.
func (c *Consumer[Tx]) discards(ctx context.Context, after int64, limit int) (list []letter, err error) {
	var audited bool
	err = c.survey(ctx, func(s session[Tx]) (err error) {
		rows := discardedRows
		if audited, err = c.audit.Holds(ctx, s.q); err != nil {
			return err
		} else if audited {
			rows += ` UNION ALL SELECT consumer, dead_letter_id, 1, letter::text FROM inbox_discards`
		}
		list = nil
		return s.q.Query(ctx, func(row driver.Row) error {
			var text string
			if err := row.Scan(&text); err != nil {
				return err
			}
			list = append(list, letter{})
			return json.Unmarshal([]byte(text), &list[len(list)-1])
		}, `SELECT DISTINCT ON (dead_letter_id) letter FROM (`+rows+`) d WHERE consumer = $1 AND dead_letter_id > $2
			ORDER BY dead_letter_id, choice LIMIT $3`, c.options.Name, after, limit)
	})
	if err == nil && !audited {
		err = errNoAudit
	}
	return list, err
}
