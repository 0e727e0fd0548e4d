package schemas

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/registry/dir"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// A ruleChecker checks the rules of the family registry.
type ruleChecker struct {
	*check.Input
	out   *check.Result
	moved *movedTypes // may be nil
}

// check asks what a change must not do to published versions, and what is
// wrong with the files of the subjects it touches.
func (r ruleChecker) check(ctx context.Context, verdicts []subjectResult) ([]evctl.Finding, error) {
	found, err := r.forbiddenEdits(ctx)
	if err != nil {
		return nil, err
	}
	if found, err = r.guardRenames(ctx, found); err != nil {
		return nil, err
	}
	merged, err := r.unreleased(ctx, found)
	if err != nil {
		return nil, err
	}
	names := r.Registries.Touched
	if r.Scope.All {
		names = r.Scope.Subjects // nil is everything, also folders that hold no version
	}
	about, err := r.Registries.Head.Findings(ctx, names...)
	if err != nil {
		return nil, err
	}
	retired, err := r.retirements(ctx)
	if err != nil {
		return nil, err
	}
	r.out.Families.Saw("registry", "subjects", len(r.Subjects()))
	found = append(append(found, about...), retired...)
	if err := r.digestEdits(ctx, found, r.Registries.Published, r.Registries.Head); err != nil {
		return nil, err
	}
	found = append(found, merged...)
	if r.Registries.Remote == nil {
		return found, nil
	}
	verdicts = slices.DeleteFunc(slices.Clone(verdicts), func(v subjectResult) bool { return r.Registries.Head.Provisional(v.subject) })
	said, err := r.askRemote(ctx, verdicts)
	if err != nil {
		return nil, err
	}
	unknown, err := r.unregistered(ctx, verdicts)
	return slices.Concat(found, said, unknown), err
}

// forbiddenEdits returns what a change does to published versions and must not.
func (r ruleChecker) forbiddenEdits(ctx context.Context) ([]evctl.Finding, error) {
	found, err := dir.Compare(ctx, r.Registries.Ancestor, r.Registries.Published, r.Registries.Head, r.Policy.Defaults, r.Registries.Touched...)
	if err != nil {
		return nil, err
	}
	return r.withoutRepairs(ctx, r.moved.withoutRemovals(found))
}

// digestEdits gives each removal and edit of what is published the digest of the content
// before and after it.
func (r ruleChecker) digestEdits(ctx context.Context, found []evctl.Finding, sides ...evctl.Source) error {
	for i, f := range found {
		if finding.Family(f) != "registry" || !accepted.CanCover(f.Rule) {
			continue
		}
		parts := slices.Clone(f.Values)
		for _, side := range sides {
			if f.Rule == registryrules.VersionGap.ID {
				break
			}
			versions, err := side.Versions(ctx, f.Subject)
			if err != nil {
				return err
			}
			if f.Old != nil {
				versions = slices.DeleteFunc(slices.Clone(versions), func(v *evctl.Schema) bool { return v.Version != f.Old.Version })
			} else {
				for _, v := range versions {
					found[i].Breaks = append(found[i].Breaks, v.Version)
				}
			}
			if len(versions) > 0 {
				parts = append(parts, contentdigest.Of(ctx, r.Compiler, versions[len(versions)-1]).At(contentdigest.Place{}))
			}
		}
		found[i].Digest = contentdigest.Sum(parts...)
		found[i].Breaks = slices.Compact(slices.Sorted(slices.Values(found[i].Breaks)))
	}
	return nil
}
