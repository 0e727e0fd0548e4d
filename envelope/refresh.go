package envelope

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"time"

	"github.com/evctl/evctl"
)

// Refresh reloads the subjects, as NewValidator does, and switches to the new schemas
// atomically. A Validator that loads on demand also reloads the subjects that records have
// needed. Unchanged schemas are not recompiled. A version that the source has lost or
// can no longer supply stays in use, and is reported as a [LoadProblem]. On an error, such
// as an outage of the source, v is unchanged.
func (v *Validator) Refresh(ctx context.Context, source evctl.Source, subjects ...string) error {
	fresh, err := v.current.Load().load(ctx, source, subjects)
	if err != nil {
		return v.refreshFailed(ctx, err)
	}
	v.replace(fresh)
	return nil
}

func (v *Validator) refreshFailed(ctx context.Context, err error) error {
	if !errors.Is(ctx.Err(), context.Canceled) {
		v.observeLoad(LoadReport{Err: err})
	}
	return fmt.Errorf("refresh schemas: %w", err)
}

// replace switches to fresh schemas and reports their problems.
func (v *Validator) replace(fresh *loadedSchemas) {
	before, after := v.update(fresh.keeping)
	v.reportProblems(after, before)
}

// reportProblems passes all problems to the observer, and logs those that are new.
func (v *Validator) reportProblems(now, before *loadedSchemas) {
	for _, p := range now.problems {
		if !slices.ContainsFunc(before.problems, func(old LoadProblem) bool { return old.Ref == p.Ref }) {
			v.logger().Warn("evctl: cannot load a schema", "schema", p.Ref.String(), "error", p.Err)
		}
	}
	if len(now.superseded) > 0 && !slices.Equal(now.superseded, before.superseded) {
		v.logger().Info("evctl: cannot load some earlier versions", "schemas", fmt.Sprint(now.superseded))
	}
	rules := v.initial.unenforced.Note(now.schemas())
	if rules != "" {
		v.logger().Warn("evctl: " + rules)
	}
	v.observeLoad(LoadReport{Problems: now.problems, Superseded: now.superseded, UnenforcedRules: rules})
}

// update switches to the schemas that change derives from the current ones. change must
// do no I/O, since refreshes and fetches wait for each other here.
func (v *Validator) update(change func(*loadedSchemas) *loadedSchemas) (before, after *loadedSchemas) {
	v.updating.Lock()
	defer v.updating.Unlock()
	c := *v.current.Load()
	before = c.store.loaded
	after = change(before)
	c.store = after.seal(c.options, c.store.asksRegistry)
	v.current.Store(&c)
	return before, after
}

func (v *Validator) observeLoad(report LoadReport) {
	if observer := v.current.Load().options.LoadObserver; observer != nil {
		observer(report)
	}
}

func (v *Validator) logger() *slog.Logger {
	return cmp.Or(v.current.Load().options.Logger, slog.Default())
}

// RefreshEvery opens the source and refreshes v from it at each interval. Errors are
// passed to failed, and the refresh is retried at the next interval. A source that is
// an io.Closer is closed after each refresh. RefreshEvery blocks until ctx is done, so
// run it in its own goroutine.
//
// If open is nil, the source and subjects of NewValidator are read again, which suits a
// remote registry. If failed is nil, errors go to Options.Logger.
func (v *Validator) RefreshEvery(ctx context.Context, interval time.Duration, open func(context.Context) (evctl.Source, error), failed func(error), subjects ...string) {
	if failed == nil {
		failed = func(err error) { v.logger().Warn("evctl: the loaded schemas stay in use", "error", err) }
	}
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
	if open == nil {
		return v.Refresh(ctx, v.initial.source, v.initial.subjects...)
	}
	source, err := open(ctx)
	if err != nil {
		return v.refreshFailed(ctx, err)
	}
	err = v.Refresh(ctx, source, subjects...)
	if closer, ok := source.(io.Closer); ok {
		err = errors.Join(err, closer.Close())
	}
	return err
}
