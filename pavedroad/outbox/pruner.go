package outbox

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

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
)

// NewPruner returns a pruner, which does nothing until it is run.
func NewPruner[Tx any](db pavedroad.DB[Tx], options PrunerOptions) *Pruner {
	options.Retention = cmp.Or(options.Retention, 72*time.Hour)
	options.Logger = cmp.Or(options.Logger, slog.Default())
	return &Pruner{databaseOf(driver.DB[Tx](db), pruneInterval), options}
}

// Run prunes at once and then each minute, until ctx ends, and then returns nil. It outlasts
// failures of the database. An error means that the options are invalid.
func (p *Pruner) Run(ctx context.Context) error {
	if p.options.Retention < 0 {
		return errors.New("outbox: PrunerOptions.Retention is negative")
	}
	for ctx.Err() == nil {
		var deleted int64
		err := p.db.transact(ctx, func(ctx context.Context, q driver.Querier) (err error) {
			deleted, err = q.Exec(ctx, pruneEvents, p.options.Retention.Seconds())
			return err
		})
		if err != nil && ctx.Err() == nil {
			p.options.Logger.WarnContext(ctx, "outbox: pruning failed", "error", err)
		}
		if err != nil || deleted < batchEvents {
			sleep(ctx, pruneInterval, nil)
		}
	}
	return nil
}
