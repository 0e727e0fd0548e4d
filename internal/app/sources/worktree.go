package sources

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// WorkTree returns the repository's files without those that git ignores.
func WorkTree(ctx context.Context, cfg *config.Config) fs.FS {
	return git.WithoutIgnored(ctx, cfg.Root, confined.Dir(cfg.Root))
}

// VerifyLayout reports the schema paths that are invalid, and warns of those that match no file.
func VerifyLayout(ctx context.Context, cfg *config.Config) (warnings []string, _ error) {
	r, err := dir.Open(WorkTree(ctx, cfg), Layout(cfg))
	if err != nil {
		return nil, err
	}
	_, err = NewCatalog(ctx, cfg, r, WorkTree(ctx, cfg), nil)
	errs := []error{err}
	for _, note := range ShadowedLayouts(cfg) {
		errs = append(errs, errors.New(note))
	}
	for _, i := range r.Unmatched() {
		warnings = append(warnings, fmt.Sprintf("%s: %s matches no file", cfg.Position("schemas", i, "path"), cfg.Schemas[i].Path))
	}
	return warnings, errors.Join(errs...)
}

// VerifyTags returns a *git.Error if only releases are published, and the clone lacks them.
func VerifyTags(ctx context.Context, cfg *config.Config) error {
	if cfg.Published.Tags == "" {
		return nil
	}
	repo, err := git.Open(ctx, cfg.Root)
	if err != nil {
		return err
	}
	defer repo.Close()
	if err := git.RequireTags(ctx, repo, cfg.Published.Tags); err != nil {
		return fmt.Errorf("%s: %w", cfg.Position("published", "tags"), err)
	}
	return nil
}

// ParseConfig reads a configuration as if it were a file of the repository at root.
func ParseConfig(ctx context.Context, root, file, text string) (*config.Config, error) {
	cfg, err := config.Parse(file, []byte(text))
	if err != nil {
		return nil, err
	}
	cfg.Root = root
	return cfg, cfg.Fill(git.WithoutIgnored(ctx, root, confined.Dir(root)))
}

// RequireCheckout refuses a sparse checkout that leaves out a schema, a file that a schema
// refers to, a contract or a file of the policy. Such a file would count as removed.
func RequireCheckout(ctx context.Context, cfg *config.Config, repo *git.Repo) error {
	tracked, skipped, err := git.SkippedFiles(ctx, repo)
	if err != nil || len(skipped) == 0 {
		return err
	}
	layout := Layout(cfg)
	whole, err := dir.Open(tracked, layout)
	if err != nil {
		return usage.Wrap(err, "evctl config verify")
	}
	needed := map[string]bool{cfg.Exceptions.File: true}
	contracts, _ := discover.Glob(tracked, cfg.Contracts) // the configuration has valid globs
	discover.Walk(tracked, cfg.Dir(), layout.Excludes, func(file string, _ fs.DirEntry) {
		needed[file] = needed[file] || discover.OwnName(file) != "" || slices.Contains(contracts, file)
	})
	for _, subject := range whole.Subjects() {
		if newest, err := whole.Get(ctx, evctl.SchemaRef{Subject: subject}); err == nil {
			for _, ref := range newest.Refs {
				needed[ref.File] = true
			}
		}
	}
	for _, file := range skipped {
		if _, inSubject := whole.SubjectOf(file); inSubject || needed[file] {
			return usage.Errorf("git sparse-checkout disable, or in the top folder: git sparse-checkout add "+ShellWord(path.Dir(file)),
				"the sparse checkout lacks %s, which would count as removed", file)
		}
	}
	return nil
}
