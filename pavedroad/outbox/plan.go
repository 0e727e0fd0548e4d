package outbox

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"regexp"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// A Plan is what [Recover] is about to do.
type Plan struct {
	Database string
	Resumes  bool      // an earlier recovery has not finished
	Slot     string    // empty with a relay
	Since    time.Time // of the events that are published again
	Topics   []string  // of those events
	Steps    []string  // for people, in their order
}

// plan changes nothing.
func (o RecoverOptions) plan(ctx context.Context, q driver.Querier, s state, canPublish bool) (p Plan, r recovery, err error) {
	r = recovery{Slot: o.Slot, Epoch: o.Epoch, Pending: true}
	if last := s.last; last.Pending {
		if r.Epoch = cmp.Or(r.Epoch, last.Epoch); !o.Relay {
			r.Slot = cmp.Or(r.Slot, last.Slot)
		}
	}
	switch {
	case o.Relay && s.last.Pending && s.last.Slot != "":
		return p, r, refuse("the recovery of slot %s has not finished, so the topics may lack events; repeat it with a broker", s.last.Slot)
	case o.Relay == (r.Slot != ""):
		return p, r, refuse("name the connector's slot, or else say that a relay publishes the outbox")
	case o.Relay && (r.Epoch == 0 || !o.Since.IsZero()):
		return p, r, refuse("with a relay there is nothing to publish again; a recovery needs only the new epoch")
	case !o.Relay && !canPublish:
		return p, r, refuse("a recovery with a slot needs a broker to publish to")
	}
	if err := s.checkOwner(ctx, q); err != nil {
		return p, r, err
	}
	var published bool
	err = driver.QueryRow(ctx, q, []any{&published}, `SELECT `+isPublished, s.schema)
	if err == nil && r.Epoch != 0 {
		r.Timeline, err = s.admits(ctx, q, r.Epoch)
	} else if err == nil && s.closed() {
		err = s.refuseClosed()
	}
	switch {
	case err != nil:
	case !o.Relay && !published:
		err = refuse("no publication of database %s has the outbox; check the database's name, or create the connector's publication first", s.database)
	case !o.Relay:
		p, err = o.planSlot(ctx, q, s, r.Slot)
		r.Since = p.Since
	case published:
		p.Steps = []string{"republish nothing, although a publication has the outbox; a connector would miss events, and needs a recovery with its slot"}
	}
	if err != nil {
		return p, r, err
	}
	if r.Epoch > s.epoch {
		open := fmt.Sprintf("open writes in epoch %d, and refuse events of older epochs: a writer that stays below it stops", r.Epoch)
		if s.epoch == 1 && !s.highest.Valid {
			open += fmt.Sprintf("; no event shows the writers' epoch, so check that none has used %d or more", r.Epoch)
		}
		p.Steps = append(append([]string{"close writes"}, p.Steps...), open)
	} else if r.Epoch > 0 {
		p.Steps = append(p.Steps, fmt.Sprintf("stay in epoch %d, which is open already; a further failover needs epoch %d", r.Epoch, r.Epoch+1))
	}
	p.Database, p.Resumes, p.Slot, p.Since = s.database, s.last.Pending, r.Slot, r.Since
	return p, r, nil
}

// admits checks the epoch of a failover, and returns the server's timeline, or "" if the server hides it, as Aurora does.
func (s *state) admits(ctx context.Context, q driver.Querier, epoch int64) (timeline string, err error) {
	if err = s.readEpochs(ctx, q); err == nil {
		_, err = try(ctx, q, &timeline, `SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)`)
	}
	repeat, used := epoch == s.last.Epoch && epoch == max(s.epoch, s.fence), max(s.epoch, s.highest.Int64)
	switch {
	case err != nil:
	case repeat && (timeline == "" || s.last.Timeline == ""):
		err = refuse("database %s has begun epoch %d, and does not show whether it was promoted since, so the next epoch is %d", s.database, epoch, epoch+1)
	case repeat && timeline == s.last.Timeline:
	case repeat:
		err = refuse("epoch %d began before the last promotion of database %s, so the next epoch is %d", epoch, s.database, epoch+1)
	case s.closed() && epoch <= s.fence:
		err = s.refuseClosed()
	case epoch <= used:
		err = refuse("database %s has written in epoch %d, so the next epoch is %d, not %d", s.database, used, used+1, epoch)
	case s.newest.Valid && s.newest.Int64 == 0:
		err = refuse("the newest event has no writer_epoch, so a new epoch would stop its service for good; recover without an epoch")
	}
	return timeline, err
}

func (o RecoverOptions) planSlot(ctx context.Context, q driver.Querier, s state, name string) (none Plan, err error) {
	var logical bool
	err = driver.QueryRow(ctx, q, []any{&logical}, `SELECT current_setting('wal_level') = 'logical'`)
	switch {
	case err != nil:
		return none, err
	case !regexp.MustCompile(`^[a-z0-9_]{1,63}$`).MatchString(name):
		return none, refuse("%q is not the name of a slot: want up to 63 lower-case letters, digits and underscores", name)
	case !logical:
		return none, refuse("a slot needs wal_level = logical; set it, and restart the server")
	}
	found, err := idleSlot(ctx, q, s.database, name)
	if err == nil && !found.usable() {
		err = checkSlotRight(ctx, q)
	}
	if err != nil {
		return none, err
	}
	step := "create slot " + name
	if found.usable() {
		step = "keep slot " + name
	} else if found.name != "" {
		step = "drop the lost slot " + name + ", and create it again"
	}
	steps, source := []string{step}, "as given"
	switch recorded := s.last.Pending && s.last.Slot != ""; {
	case !recorded && o.Since.IsZero():
		return none, s.refuseNoTime(ctx, q, found)
	case recorded && o.Skip && s.last.Since.Before(o.Since):
		var skipped int64
		if err := driver.QueryRow(ctx, q, []any{&skipped}, `SELECT count(*)`+sinceTime+` AND created_at < $2::text::timestamptz`, stamp(s.last.Since), stamp(o.Since)); err != nil {
			return none, err
		}
		steps = append(steps, fmt.Sprintf("skip the events from %s to %s, which the topics may lack; events still in the outbox: %d", stamp(s.last.Since), stamp(o.Since), skipped))
	case recorded && (o.Since.IsZero() || s.last.Since.Before(o.Since)):
		o.Since, source = s.last.Since, "as the unfinished recovery did, unless you ask to skip events"
	}
	pruned, err := o.check(ctx, q, s)
	if err != nil {
		return none, err
	} else if pruned {
		source += "; pruned events stay missing"
	}
	events, topics, err := o.survey(ctx, q, s)
	steps = append(steps, fmt.Sprintf("republish the outbox since %s (%s); events so far: %d", stamp(o.Since), source, events))
	return Plan{Since: o.Since, Topics: topics, Steps: steps}, err
}

// The topics cannot give the time: whatever has published since the loss of the slot hides the gap.
func (s state) refuseNoTime(ctx context.Context, q driver.Querier, found slot) error {
	var oldest sql.NullTime
	var whole bool
	if err := driver.QueryRow(ctx, q, []any{&oldest, &whole, new(bool)}, s.selectHorizon); err != nil {
		return err
	}
	advice := "give the time to publish from, which must be before the connector first failed"
	if oldest.Valid {
		advice += "; if in doubt, give that of the oldest row, " + stamp(oldest.Time)
	}
	if oldest.Valid && !whole {
		advice += " (earlier rows may have been pruned, so if the connector failed before that time, also reconcile the consumers)"
	}
	if found.usable() {
		return refuse("slot %s is usable; if it was never lost, only start its connector; if it was created again, %s", found.name, advice)
	}
	return refuse("%s", advice)
}
