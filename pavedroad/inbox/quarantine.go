package inbox

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/evctl/evctl/envelope"
)

// isStub reports whether a replay has sent the record in the place of a quarantined event.
func (r *record) isStub() bool { return r.eventType == envelope.QuarantinedType }

// withdraw removes the event of a stub from the queue, where a snapshot may have it.
func (s *step[Tx]) withdraw(ctx context.Context, stub *record) error {
	return s.eachOfVersion(ctx, stub, `event_id IS NOT DISTINCT FROM NULLIF($6, '')::uuid`, stub.eventID, func(r *record) error {
		s.warn(r, "inbox: a stub has removed the dead letter of its event", "status", string(r.status))
		return s.remove(ctx, r)
	})
}

// passStub moves the aggregate past a stub. A stub has the defects of its event's envelope, so
// nothing but its position must be usable.
func (s *step[Tx]) passStub(ctx context.Context, r *record) (err error) {
	if r.eventID != "" { // the event itself is then a duplicate
		err = s.claimForStub(ctx, r)
	}
	if err == nil {
		err = s.advance(ctx, r)
	}
	if err != nil {
		return err
	}
	var stub struct{ Payload struct{ Reason string } }
	_ = json.Unmarshal(r.text, &stub) // a stub without a reason passes too
	s.warn(r, "inbox: skipped a quarantined event", "reason", stub.Payload.Reason)
	s.count(resultQuarantined)
	return s.leaveQueue(ctx, r)
}

// claimForStub notes that the id has had no effect, so that the check of a rebuild can tell a stub from its event.
func (s *step[Tx]) claimForStub(ctx context.Context, r *record) error {
	claimed, err := s.claim(ctx, r)
	if err != nil || !claimed || !s.migrated {
		return err
	}
	audited, err := s.audit.Applied(ctx, s.q)
	if audited {
		_, err = s.q.Exec(ctx, `UPDATE inbox_positions SET stub = true WHERE consumer = $1 AND event_id = $2::text::uuid`, s.options.Name, r.eventID)
	}
	return err
}

// corrects reports whether an event takes the place of a dead one of its version. With AnyOrder,
// unrelated events may share a version.
func (c *Consumer[Tx]) corrects() bool {
	return c.options.ApplyCorrections && c.options.Order != AnyOrder
}

// firstInOrder ends a condition on inbox_dead_letters, and selects the record whose turn it is.
func (c *Consumer[Tx]) firstInOrder() string { return ` ORDER BY ` + c.queueOrder() + ` LIMIT 1` }

// queueOrder puts a correction before the dead event that it replaces.
func (c *Consumer[Tx]) queueOrder() string {
	if c.corrects() {
		return `writer_epoch, aggregate_version, status = 'dead', dead_letter_id`
	}
	return `writer_epoch, aggregate_version, dead_letter_id`
}

// leaveQueue ends the wait of a record that is being applied, and of the dead events that it corrects.
// Those stay listed, unless they are copies of the record.
func (s *step[Tx]) leaveQueue(ctx context.Context, r *record) (err error) {
	if s.forks(r) {
		err = s.store(ctx, r, Forked, "the event is applied, but "+s.forkReason())
	} else {
		err = s.remove(ctx, r)
	}
	if err != nil || r.stored == 0 || !s.corrects() {
		return err
	}
	return s.eachOfVersion(ctx, r, `status = $6`, string(Dead), func(dead *record) error {
		if strings.EqualFold(dead.eventID, r.eventID) {
			return s.remove(ctx, dead)
		}
		return s.replace(ctx, dead, r)
	})
}

// eachOfVersion calls dequeue for the queued records that have the position of r and meet a
// condition, whose parameter is $6. dequeue must take its record out of the queue.
func (s *step[Tx]) eachOfVersion(ctx context.Context, r *record, condition, arg string, dequeue func(*record) error) error {
	for {
		other, err := s.load(ctx, inQueue+` AND writer_epoch = $4 AND aggregate_version = $5 AND `+condition+` LIMIT 1`,
			s.options.Name, r.kind, r.id, r.epoch, r.version, arg)
		if errors.Is(err, sql.ErrNoRows) {
			return nil
		}
		if err == nil {
			err = dequeue(other)
		}
		if err != nil {
			return err
		}
	}
}

// replace keeps the correction's id with a dead event, for the quarantine entry of its discard.
func (s *step[Tx]) replace(ctx context.Context, dead, correction *record) error {
	audited, err := s.audit.Applied(ctx, s.q)
	if audited {
		_, err = s.q.Exec(ctx, `UPDATE inbox_dead_letters SET corrected_by = NULLIF($2, '')::uuid WHERE dead_letter_id = $1`, dead.stored, correction.eventID)
	}
	if err != nil {
		return err
	}
	return s.store(ctx, dead, Stale, fmt.Sprintf(replacedBy, correction.eventID))
}
