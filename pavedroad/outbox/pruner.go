package outbox

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// PrunerOptions configure a Pruner. The zero value holds the defaults.
type PrunerOptions struct {
	// Retention is how long rows stay, for publishing them again after the loss of a
	// replication slot. The default is 72 hours.
	Retention time.Duration
	// Logger receives failures. The default is slog.Default().
	Logger *slog.Logger
}

// A Pruner deletes old rows from an outbox that change data capture publishes.
// Never run one on an outbox that a [Relay] publishes: it would delete unpublished events.
type Pruner struct {
	db      database
	options PrunerOptions
}

const (
	pruneInterval = time.Minute

	pruneEvents = `DELETE FROM outbox WHERE seq = ANY (ARRAY(SELECT seq FROM outbox ORDER BY seq LIMIT 10000))
		AND created_at < now() - make_interval(secs => $1)`
	pruneIDs = `DELETE FROM outbox_event_ids WHERE id = ANY (ARRAY(SELECT id FROM outbox_event_ids
		WHERE created_at < now() - interval '24 hours' LIMIT 10000 FOR UPDATE SKIP LOCKED))`
)

// NewPruner returns a pruner, which does nothing until it is run.
func NewPruner[Tx any](db pavedroad.DB[Tx], options PrunerOptions) *Pruner {
	options.Retention = cmp.Or(options.Retention, 72*time.Hour)
	options.Logger = cmp.Or(options.Logger, slog.Default())
	return &Pruner{databaseOf(driver.DB[Tx](db), pruneInterval, options.Logger), options}
}

// Run prunes at once and then each minute, until ctx ends, and then returns nil. It outlasts
// failures of the database. An error means that the options are invalid.
func (p *Pruner) Run(ctx context.Context) error {
	if p.options.Retention < 0 {
		return errors.New("outbox: PrunerOptions.Retention is negative")
	}
	for ctx.Err() == nil {
		var deleted int64
		err := p.db.transact(ctx, func(ctx context.Context, q session) (err error) {
			deleted, err = q.Exec(ctx, pruneEvents, p.options.Retention.Seconds())
			return err
		})
		if err = cmp.Or(err, p.db.pruneEventIDs(ctx)); err != nil && ctx.Err() == nil {
			p.options.Logger.WarnContext(ctx, "outbox: pruning failed", "error", err)
		}
		if err != nil || deleted < batchEvents {
			sleep.For(ctx, pruneInterval)
		}
	}
	return nil
}

func (db database) pruneEventIDs(ctx context.Context) (err error) {
	for deleted := int64(batchEvents); deleted >= batchEvents && err == nil; {
		err = db.transact(ctx, func(ctx context.Context, s session) (err error) {
			if deleted = 0; s.migrated {
				deleted, err = s.Exec(ctx, pruneIDs)
			}
			return err
		})
	}
	return err
}
