package waive

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/identity"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
)

// PassAdditions marks as known each break that only adds a property to a free-form object which
// the base branch has narrowed already. A check of everything does so too: the first narrowing
// is the finding to settle.
func (w *Waiver) PassAdditions(ctx context.Context) error {
	if !w.Change.HasBase() {
		return nil
	}
	kept := make([]evctl.Finding, 0, len(w.out.Findings))
	for _, f := range w.out.Findings {
		known, err := w.narrowedSince(ctx, f)
		switch {
		case err != nil:
			return err
		case known != nil && w.Scope.New:
			w.Hidden = append(w.Hidden, f)
		default:
			f.Baseline = cmp.Or(f.Baseline, known)
			kept = append(kept, f)
		}
	}
	w.out.Findings = kept
	return w.tracer.Err()
}

// narrowedSince returns when the base branch narrowed the object to which an open break adds a property, or nil.
func (w *Waiver) narrowedSince(ctx context.Context, f evctl.Finding) (*evctl.BaselineState, error) {
	if !w.needsAttention(f) || !w.inheritable(f) {
		return nil, nil
	}
	narrowing, ok := w.tracer.Continues(ctx, f)
	if !ok {
		return nil, nil
	}
	states, err := w.Registries.Published.States(ctx, f.Subject)
	indexOf := func(s *evctl.Schema) int {
		return slices.IndexFunc(states, func(state dir.State) bool { return state.Same(s) })
	}
	since := indexOf(narrowing.Since)
	if since < 0 || indexOf(narrowing.Before) < 0 {
		return nil, err
	}
	if hits, err := w.hitsFurtherConsumer(ctx, f, narrowing); hits || err != nil {
		return nil, err
	}
	commit := cmp.Or(states[since].Commit, w.Change.Base.Commit)
	times, err := git.Times(ctx, w.Change.Repo, []string{commit})
	if err != nil { // a lock may name commits that a shallow clone lacks
		times, err = git.Times(ctx, w.Change.Repo, []string{w.Change.Base.Commit})
	}
	day := cmp.Or(times[commit], times[w.Change.Base.Commit]).Format(time.DateOnly)
	return &evctl.BaselineState{Since: day, Commit: commit}, err
}

// hitsFurtherConsumer reports whether an addition harms a reader of the old events whom the narrowing spared.
func (w *Waiver) hitsFurtherConsumer(ctx context.Context, f evctl.Finding, narrowing identity.Narrowing) (bool, error) {
	f.Consumers = slices.DeleteFunc(slices.Clone(f.Consumers), func(service string) bool {
		return slices.ContainsFunc(narrowing.Breaks, func(was evctl.Finding) bool { return slices.Contains(was.Consumers, service) })
	})
	if len(f.Consumers) == 0 {
		return false, nil
	}
	declared, err := w.baseConsumers(ctx)
	if err != nil {
		return false, err
	}
	return objection(f, w.Namesakes()(f.Subject), declared, true) != "", nil
}
