package outbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// RecoverOptions describe a recovery. What they leave out is taken from a recovery that has not finished.
type RecoverOptions struct {
	// RepublishOptions must have Since, unless a recovery has not finished.
	RepublishOptions
	// Slot is the connector's replication slot.
	Slot string
	// Relay says that a relay publishes the outbox, so there is no slot, and nothing to publish again.
	Relay bool
	// Epoch is the epoch in which a promoted standby is to write. It is 0 unless there was a failover.
	Epoch int64
	// Skip lets a later Since replace the time of an unfinished recovery, which gives up the events between the two.
	// Without Skip the earlier time holds, so a repeat with a time relative to now loses nothing.
	Skip bool
	// Confirm receives the plan before anything changes. Its error ends the recovery. It must be set.
	Confirm func(Plan) error
}

// Recover brings an outbox back after the loss of its replication slot, or after the promotion of
// a standby. It closes writes if there is a new epoch, creates the slot, publishes the events that the
// topics may lack, and opens writes in the new epoch. Start the connector only after Recover has returned nil.
//
// The database records the recovery before its first step. After an interruption, another call finishes
// it, and publishes from the recorded time again. Recover uses two connections, and needs the owner
// of the tables, with the right to create slots.
//
// Recover checks its rights, and that the topics exist, before it closes writes. It refuses an active
// slot, and fails at once beside another recovery or [Republish]. It creates the slot with the plugin
// pgoutput. PostgreSQL waits for open transactions when it creates a slot, so each row is either
// published again or in the slot.
//
// The last step adds the constraint outbox_epoch_N, which refuses events below epoch N. Without that
// constraint the epoch is 1. Recover refuses an epoch that began before the last promotion. Where the
// server's timeline cannot be read, it refuses any epoch that it has begun before. An empty outbox does
// not show the epoch of its writers, and a writer that stays below the new epoch stops. To move a
// service from a configured epoch to [Outbox.Epoch], first recover with an epoch above the configured
// one.
//
// The record of a recovery is the comment of the table outbox_buckets, or the end of the comment of a
// service's own table. Delete the record only to abandon a mistaken recovery.
func Recover[Tx any](ctx context.Context, db pavedroad.DB[Tx], publisher Publisher, options RecoverOptions) error {
	if options.Confirm == nil {
		return failed(refuse("RecoverOptions.Confirm is nil"))
	}
	run := operationOn(driver.DB[Tx](db))
	// This transaction holds the operators' lock. It leaves the table alone and writes last, or the fence and the slot would wait for it.
	return failed(run.alone(ctx, sql.LevelReadCommitted, func(q driver.Querier, s state) error {
		var plan Plan
		var r recovery
		err := run(ctx, sql.LevelReadCommitted, func(q driver.Querier, s state) (err error) {
			plan, r, err = options.plan(ctx, q, s, publisher != nil)
			return err
		})
		if err == nil {
			err = options.Confirm(plan)
		}
		if err == nil {
			err = run(ctx, sql.LevelReadCommitted, func(q driver.Querier, now state) error {
				if now.fence != s.fence {
					return refuse("another operator has fenced database %s at epoch %d meanwhile", s.database, now.fence)
				}
				return r.begin(ctx, q, now)
			})
		}
		if err != nil {
			return err
		}
		if r.Slot != "" {
			options.Since = r.Since
			err = r.refill(ctx, run, publisher, options.RepublishOptions)
		}
		if err == nil && r.Epoch > s.epoch {
			err = openWrites(ctx, q, s, r.Epoch)
		}
		if r.Pending = false; err == nil {
			err = r.store(ctx, q, s)
		}
		if err != nil {
			return fmt.Errorf("the recovery has not finished: %w", err)
		}
		return nil
	}))
}

// begin closes writes and records the recovery, both or neither.
func (r recovery) begin(ctx context.Context, q driver.Querier, s state) error {
	if _, err := idleSlot(ctx, q, s.database, r.Slot); err != nil { // the confirmation took time
		return err
	}
	if r.Epoch > s.epoch {
		if err := closeWrites(ctx, q, s, r.Epoch); err != nil {
			return err
		}
	}
	return r.store(ctx, q, s)
}

// refill creates the slot, and then publishes what came before the slot.
func (r recovery) refill(ctx context.Context, run operation, publisher Publisher, options RepublishOptions) error {
	var created slot
	err := run(ctx, sql.LevelReadCommitted, func(q driver.Querier, s state) (err error) {
		created, err = ensureSlot(ctx, q, s.database, r.Slot)
		return err
	})
	if err != nil {
		return err
	}
	return run(ctx, sql.LevelRepeatableRead, func(q driver.Querier, s state) error {
		if _, err := options.republish(ctx, q, s, publisher); err != nil {
			return err
		}
		now, err := idleSlot(ctx, q, s.database, r.Slot)
		if err == nil && (!now.usable() || now.confirmed != created.confirmed) {
			return errors.New("slot " + r.Slot + " was read or lost meanwhile; stop its connector and repeat")
		}
		return err
	})
}
