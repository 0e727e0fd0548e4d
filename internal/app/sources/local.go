// Package sources opens the places that schemas are read from: the registry in the
// work tree, its git history, single files and remote registries.
//
// To add a remote registry, write a file like glue.go and list it in backends.
package sources

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
)

// OpenLocal opens the configured registry in the work tree. Files that are edited
// in place also have the versions in HEAD's history. The caller must call close.
func OpenLocal(ctx context.Context, cfg *config.Config) (r *dir.Registry, close func() error, err error) {
	return OpenLocalOn(ctx, cfg, "")
}

// OpenLocalOn is OpenLocal with the history up to the merge-base with a git ref, if base names one.
func OpenLocalOn(ctx context.Context, cfg *config.Config, base string) (r *dir.Registry, close func() error, err error) {
	layout := Layout(cfg)
	if r, err = dir.Open(WorkTree(ctx, cfg), layout); err != nil {
		return nil, nil, usage.Wrap(err, "evctl config verify")
	}
	if !cfg.HasPlaces() && len(r.Subjects())+len(cfg.Upstream) == 0 {
		return nil, nil, usage.Wrap(errors.New("no registry is configured"), ConfigureHint)
	}
	needsHistory := len(layout.Patterns) > 0 || slices.ContainsFunc(r.Subjects(), r.InPlace) || slices.ContainsFunc(r.Subjects(), r.Provisional)
	if !needsHistory && layout.Provisional { // with coverage: full, the history also has the names
		return r, func() error { return nil }, nil
	}
	published, close, err := OpenPublished(ctx, cfg, base)
	if LacksGit(err) && (layout.Dir != "" || !needsHistory) {
		return r, func() error { return nil }, nil // version files need no git
	}
	if err != nil {
		return nil, nil, err
	}
	Pair{Current: r, Published: published}.AddLater(r)
	return r, close, nil
}

// LacksGit reports whether an error means that there is no git repository, or no git.
func LacksGit(err error) bool {
	missing, ok := errors.AsType[*git.Error](err)
	return ok && (missing.Missing == git.Repository || missing.Missing == git.Git)
}

// OpenPublished opens the registry at HEAD, which is empty before the first commit.
// With a base, it opens the registry at the merge-base instead.
func OpenPublished(ctx context.Context, cfg *config.Config, base string) (*dir.Registry, func() error, error) {
	repo, err := git.Open(ctx, cfg.Root, git.Mount(cfg.Upstream))
	if err != nil {
		return nil, nil, err
	}
	head, err := repo.Head(ctx)
	var missing *git.Error
	if errors.As(err, &missing) && missing.Missing == git.Commits {
		head, err = "", nil
	} else if err == nil && base != "" {
		head, err = repo.MergeBase(ctx, base)
	}
	if err != nil {
		return nil, nil, errors.Join(err, repo.Close())
	}
	published, err := dir.Published(ctx, repo, head, Layout(cfg))
	if err != nil {
		return nil, nil, errors.Join(err, repo.Close())
	}
	return published, repo.Close, nil
}

// Freeze records in evctl.lock the versions, up to HEAD, of the files that are edited
// in place, and returns their number.
func Freeze(ctx context.Context, cfg *config.Config) (n int, err error) {
	published, close, err := OpenPublished(ctx, cfg, "")
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, close()) }()
	return dir.Freeze(ctx, cfg.Root, published)
}

// Layout returns the schema locations that the configuration lists.
func Layout(cfg *config.Config) dir.Layout {
	l := dir.Layout{Name: cfg.Registry.Name, Dir: cfg.Registry.Dir, Exclude: slices.Concat(cfg.Exclude, cfg.Upstream), ImportRoots: cfg.ImportRoots, External: cfg.External, Tags: cfg.Published.Tags}
	l.Settings = cfg.SubjectsDir()
	l.Search, l.Provisional = cfg.Dir(), cfg.Coverage != "full"
	l.Reserved = slices.Sorted(maps.Keys(cfg.EventTypes))
	l.Checkout = cfg.Root
	l.AllMessages = cfg.AsyncAPI.Messages == "all"
	for _, s := range cfg.Schemas {
		l.Patterns = append(l.Patterns, dir.Pattern{Path: s.Path, Subject: s.Subject, Since: s.Since, Root: s.Root, Message: s.Message})
	}
	return l
}

// Hints for a configuration that names no place for schemas, and for one that names
// only other layouts than the embedded one.
const (
	ConfigureHint = "evctl registry new SUBJECT creates a schema; list existing schema files under schemas in evctl.yaml"
	EmbedHint     = "add to evctl.yaml: registry: {name: events, dir: schemas}"
)

// Embedded returns the layout that new subjects are written to. Without configured
// places, that is the folder in which the search for schemas finds them afterwards.
func Embedded(cfg *config.Config) (dir.Layout, error) {
	layout := Layout(cfg)
	switch {
	case layout.Dir != "":
	case cfg.HasPlaces():
		return layout, usage.Errorf("create the file where a path under schemas matches it, or "+EmbedHint, "the configuration has no folder for numbered files")
	default:
		layout.Dir, layout.Name = path.Join(cfg.Dir(), "schemas"), cmp.Or(layout.Name, "events")
	}
	return layout, nil
}

// HasLocal reports whether the configuration names a place for schemas, or the work tree has a
// subject that is not provisional.
func HasLocal(ctx context.Context, cfg *config.Config) bool {
	layout := Layout(cfg)
	if cfg.HasPlaces() || layout.Provisional {
		return cfg.HasPlaces()
	}
	r, err := dir.Open(WorkTree(ctx, cfg), layout)
	return err != nil || len(r.Subjects()) > 0 // the caller meets the error again
}
