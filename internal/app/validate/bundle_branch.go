package validate

import (
	"context"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/git"
)

// A BundleVerdict is the result of [CheckBundle].
type BundleVerdict struct {
	Stale    []string // see [StaleParts]
	Base     string   // for the command that writes the bundle again
	Warnings []string
}

// CheckBundle compares a file with fresh, the result of [Bundle] for a base. Without a base,
// it also accepts, and advises, the numbers that evctl check asks for on a branch.
func CheckBundle(ctx context.Context, cfg *config.Config, file, base string, fresh []byte) (BundleVerdict, error) {
	stale, err := StaleParts(ctx, cfg, file, fresh)
	verdict := BundleVerdict{Stale: stale, Base: base}
	if err == nil && len(stale) == 0 {
		verdict.Warnings = append(missingIDs(ctx, file, fresh), missingSettings(ctx, file, fresh)...)
	}
	if err != nil || len(stale) == 0 || base != "" {
		return verdict, err
	}
	if base = branchBase(ctx, cfg); base == "" {
		return verdict, nil
	}
	merged, _, err := Bundle(ctx, cfg, base)
	if err != nil {
		return verdict, nil // there is no second numbering, so the file stays stale
	}
	stale, err = StaleParts(ctx, cfg, file, merged)
	if err != nil || slices.Equal(stale, verdict.Stale) {
		return verdict, err
	}
	return BundleVerdict{stale, base, []string{numberingWarning}}, nil
}

// branchBase returns the ref that the current branch will be merged into, or "" if none is known.
func branchBase(ctx context.Context, cfg *config.Config) string {
	repo, err := git.Open(ctx, cfg.Root)
	if err != nil {
		return ""
	}
	defer repo.Close()
	base, err := repo.BaseRef(ctx)
	if err != nil || base.OnIt {
		return ""
	}
	return base.Ref
}
