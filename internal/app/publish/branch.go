package publish

import (
	"context"
	"errors"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

const (
	mergeFirst = "only the default branch is registered: merge first, or use --dry-run"
	tagFirst   = "only releases are registered: check out a tag, or use --dry-run"
)

// Ready returns a usage error unless a remote registry is configured and, except for a
// dry run, the work tree's schemas and policy are those of a published commit: one of the
// default branch, or a release if the configuration names tags.
func Ready(ctx context.Context, cfg *config.Config, dryRun bool) (err error) {
	if _, err := openRemote(cfg); err != nil || dryRun {
		return err
	}
	repo, err := git.Open(ctx, cfg.Root)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, repo.Close()) }()
	head, err := repo.Head(ctx)
	if err != nil {
		return err
	}
	hint := mergeFirst
	if glob := cfg.Published.Tags; glob != "" {
		hint, err = tagFirst, isRelease(ctx, repo, glob, head)
	} else {
		err = isMerged(ctx, repo, head)
	}
	if err != nil {
		return err
	}
	changes, err := repo.Changed(ctx, head, false)
	for _, c := range changes {
		if affectsPush(cfg, c.Path) || c.Old != "" && affectsPush(cfg, c.Old) {
			return usage.Errorf(hint, "%s has changes that are not committed", c.Path)
		}
	}
	return err
}

func isMerged(ctx context.Context, repo *git.Repo, head string) error {
	base, err := repo.BaseRef(ctx)
	if err != nil {
		return err
	}
	if !base.OnIt {
		return usage.Errorf(mergeFirst, "HEAD is not on the default branch, %s", base.Ref)
	}
	if upstream, err := repo.Resolve(ctx, "origin/"+base.Branch); err == nil { // a repository may have no origin
		if shared, err := repo.MergeBase(ctx, upstream); err != nil {
			return err
		} else if shared != head {
			return usage.Errorf(mergeFirst, "HEAD has commits that origin/%s does not have", base.Branch)
		}
	}
	return nil
}

func isRelease(ctx context.Context, repo *git.Repo, glob, head string) error {
	releases, err := git.ReadReleases(ctx, repo, glob, head)
	if err == nil && !slices.Contains(releases.Commits, head) {
		err = usage.Errorf(tagFirst, "HEAD has no tag that matches %q", glob)
	}
	return err
}

// affectsPush reports whether a file could be a schema or a part of the policy.
func affectsPush(cfg *config.Config, file string) bool {
	_, schema := schemafile.FormatOf(file)
	return schema || discover.NamesVersion(file) || discover.OwnName(file) != "" || file == cfg.File
}
