package sources

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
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
	var errs []error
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
