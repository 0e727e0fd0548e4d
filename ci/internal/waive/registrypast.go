package waive

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/schemas"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/match"
)

// findRegistryPast finds the old breaks that a change reveals by connecting a subject to a remote
// registry. A check of the base branch cannot see them, but the baseline may record them.
func (w *Waiver) findRegistryPast(ctx context.Context) error {
	w.registryPast = map[string]bool{}
	for subject, asked := range w.out.Questions {
		// The questions under the base branch's configuration come first, and may lack the registry.
		at := slices.IndexFunc(asked, func(q decide.Question) bool { return len(q.Remote) > 0 })
		if at < 0 || !w.Registries.MeetsOtherVersions(subject) {
			continue
		}
		past, err := w.breaksInRegistry(ctx, subject, asked[at])
		if err != nil {
			return err
		}
		index := match.NewIndex(past)
		for _, f := range w.out.Findings {
			if f.Subject == subject && breaksAny(f, asked[at].Remote...) {
				_, w.registryPast[f.ID()] = index.Take(f)
			}
		}
	}
	return nil
}

// breaksInRegistry compares a subject, without the change's edits, with the versions that only the registry has.
func (w *Waiver) breaksInRegistry(ctx context.Context, subject string, q decide.Question) ([]evctl.Finding, error) {
	remote, err := w.Registries.Remote.Versions(ctx, subject)
	if err != nil || len(remote) == 0 {
		return nil, err
	}
	if last := len(q.Old) - 1; !q.Merged && last >= 0 {
		q.New, q.Old, q.Merged = q.Old[last], q.Old[:last], true
	}
	isRegistered := q.JoinRemote(ctx, remote)
	if !isRegistered && !q.Merged {
		return nil, nil
	}
	answer, err := schemas.Compare(ctx, w.Tools, q)
	return finding.Filter(answer.Findings, func(f evctl.Finding) bool {
		awaitsPush := !isRegistered && breaksAny(f, remote[len(remote)-1])
		return !awaitsPush && breaksAny(f, q.Remote...)
	}), err
}

func breaksAny(f evctl.Finding, versions ...*evctl.Schema) bool {
	return slices.ContainsFunc(versions, func(v *evctl.Schema) bool { return slices.Contains(finding.BrokenVersions(f), v.Version) })
}
