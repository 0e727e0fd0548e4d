package inbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/evctl/evctl/internal/schema/guid"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// A TooOldPolicy says what happens to an event that may have been applied before: the ids of its time
// are pruned, and its aggregate's version does not tell. That is so with [AnyOrder], and for an epoch that
// reuses a version. An event beyond its aggregate's version is new however old it is, so no policy
// affects a first run or a rebuild.
//
// An event is too old only if it was made, and its aggregate was first seen, before the oldest id that
// is kept. The later of occurred_at and the time in a UUIDv7 counts, and the producer's clock may be an
// hour ahead. A longer retention does not help afterwards, because the ids are gone. The inbox cannot
// protect effects from before its first run.
type TooOldPolicy int

// The policies.
const (
	ApplyTooOld TooOldPolicy = iota // apply it, perhaps for the second time
	StopTooOld                      // change nothing, and return [ErrTooOld]
	StoreTooOld                     // store it as Stale, for an operator to force or discard
)

// ErrTooOld is the error of [StopTooOld]. Another delivery does not cure it, so stop the
// consumer, as pavedroad/franz does.
var ErrTooOld = errors.New("the event is older than the event ids that the inbox keeps, and may have been applied before")

// mayRepeat reports whether the policy applies to a record with an unknown id, if that id is pruned.
// The age spares a first run, whose oldest id may be younger than its first aggregate. It is at most
// a day, since Retention may have been shorter.
func (s *step[Tx]) mayRepeat(r *record) bool {
	return s.options.TooOld != ApplyTooOld && !r.isStub() && (s.forks(r) || s.options.Order == AnyOrder && !r.after(s.mark)) &&
		s.olderThan(r, min(s.options.Retention, 24*time.Hour)) && !s.skips(r)
}

// maxSkew is how far the clock of a producer may be ahead.
const maxSkew = time.Hour

// created returns when an event was made. A correction may keep the time of its faulty event, so
// the time of the id counts too, unless it is in the future and so is no time.
func (r *record) created() time.Time {
	occurred := r.decoded.OccurredAt.Time()
	if t, ok := guid.Time(r.eventID); ok && t.After(occurred) && time.Until(t) < maxSkew {
		return t
	}
	return occurred
}

// olderThan reports whether both the event and the inbox's knowledge of its aggregate have an age.
func (s *step[Tx]) olderThan(r *record, age time.Duration) bool {
	if time.Since(s.firstSeen) <= age {
		return false
	}
	_, err := r.event()
	return err == nil && time.Since(r.created()) > age
}

// pruned reports whether the id of an event could have been recorded before the oldest that is kept.
func (s *step[Tx]) pruned(ctx context.Context, r *record) (bool, error) {
	var oldest time.Time
	err := driver.QueryRow(ctx, s.q, []any{&oldest}, `SELECT coalesce(min(received_at), now()) FROM inbox WHERE consumer = $1`, s.options.Name)
	return s.firstSeen.Before(oldest) && r.created().Before(oldest.Add(maxSkew)), err
}

func (s *step[Tx]) refuseTooOld(ctx context.Context, r *record) error {
	if s.options.TooOld == StoreTooOld {
		return s.store(ctx, r, Stale, ErrTooOld.Error())
	}
	return fmt.Errorf("event %s: %w; if the offsets were reset, move them forward again, or else set Options.TooOld to StoreTooOld, and force or discard each such event", r.eventID, ErrTooOld)
}
