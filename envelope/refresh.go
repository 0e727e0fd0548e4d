package envelope

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/evctl/evctl"
)

// Refresh reloads the subjects, as NewValidator does, and switches to the new schemas
// atomically. Unchanged schemas are not recompiled. On an error, v is unchanged.
// Published versions never disappear, so it is an error if the source lacks a version
// that v has, as a partly copied directory would.
func (v *Validator) Refresh(ctx context.Context, source evctl.Source, subjects ...string) error {
	before := v.current.Load()
	after := &Checker{options: before.options, store: newSchemaStore(source, before.options), fast: before.fast}
	if err := after.store.loadAll(ctx, subjects, before.store); err != nil {
		return fmt.Errorf("refresh schemas: %w", err)
	}
	if lost := before.store.lost(after.store); lost != "" {
		return fmt.Errorf("refresh schemas: published version %s is missing from the source", lost)
	}
	v.current.Store(after)
	return nil
}

// lost names the first version that the later store lacks, if there is one.
func (l *schemaStore) lost(later *schemaStore) string {
	for i := range l.indexes {
		for _, versions := range l.indexes[i].versions {
			for _, c := range versions {
				if later.compiled[c.schema.SchemaRef] == nil {
					return c.schema.SchemaRef.String()
				}
			}
		}
	}
	return ""
}

// RefreshEvery opens the source and refreshes v from it at each interval. Errors are
// passed to failed, and the refresh is retried at the next interval. A source that is
// an io.Closer is closed after each refresh. RefreshEvery blocks until ctx is done, so
// run it in its own goroutine.
func (v *Validator) RefreshEvery(ctx context.Context, interval time.Duration, open func(context.Context) (evctl.Source, error), failed func(error), subjects ...string) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if err := v.refreshFrom(ctx, open, subjects); err != nil && ctx.Err() == nil {
			failed(err)
		}
	}
}

func (v *Validator) refreshFrom(ctx context.Context, open func(context.Context) (evctl.Source, error), subjects []string) error {
	source, err := open(ctx)
	if err != nil {
		return fmt.Errorf("refresh schemas: %w", err)
	}
	err = v.Refresh(ctx, source, subjects...)
	if closer, ok := source.(io.Closer); ok {
		err = errors.Join(err, closer.Close())
	}
	return err
}
