package stricter

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
)

// correctsNames reports whether a changed setting only replaces remote names under which the
// base branch found no version. Such a change takes nothing out of the comparison.
func correctsNames(ctx context.Context, in *check.Input, setting evctl.Finding) bool {
	r := &in.Registries
	isName := setting.Path == "/remote-name" || setting.Path == "/registry/subject-name"
	switch {
	case !isName || !in.Policy.Config.Registry.Remote():
		return false
	case !in.Policy.FormerRegistry.Remote():
		return true
	case r.FormerRemote == nil:
		return in.Change.Staged // the hook asks no registry, and leaves the names to the pull request's check
	}
	subjects := []string{setting.Subject}
	if setting.Subject == "" {
		subjects = r.Published.Subjects()
	}
	return !slices.ContainsFunc(subjects, func(subject string) bool {
		versions, err := r.FormerRemote.Versions(ctx, subject)
		return err != nil || len(versions) > 0
	})
}
