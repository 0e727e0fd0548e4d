package ci

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir"
)

// scope is what a run compares with what.
type scope struct {
	repo      *git.Repo
	layout    dir.Layout
	ref       string // what the change is compared with, as one would type it
	tip       string // the commit whose versions are published; empty if nothing is
	since     string // the commit from which something counts as changed
	published fs.FS  // the files at tip
	ancestor  fs.FS  // the files at since
	current   fs.FS  // the files as they would be after the merge
	landed    bool   // the change is the last commit of the base branch, or its last push

	protoLog   *protoLog
	changes    []git.Change
	changed    map[string]bool // old and new paths
	submodules []string        // that the change adds, removes or moves
	unignored  fs.FS           // current, without the files that git ignores
}

// openScope finds the two sides of a run. The repository must be closed.
func openScope(ctx context.Context, cfg *config.Config, o Options) (*scope, error) {
	var options []git.Option
	if o.Staged || o.Offline {
		options = append(options, git.Offline)
	}
	repo, err := git.Open(ctx, cfg.Root, options...)
	if err != nil {
		return nil, err
	}
	s := &scope{repo: repo, layout: layoutOf(cfg), protoLog: &protoLog{}}
	if err := s.find(ctx, o); err != nil {
		return nil, errors.Join(err, repo.Close())
	}
	if s.unignored = s.current; !o.Staged && !repo.IsBare() {
		s.unignored = git.WithoutIgnored(ctx, repo.Root(), s.current)
	}
	return s, nil
}

func (s *scope) find(ctx context.Context, o Options) error {
	if err := s.findBase(ctx, o); err != nil {
		return err
	}
	var published *git.Tree
	var ours fs.FS
	var changes []git.Change
	var errs [3]error
	var work sync.WaitGroup // each asks git something that takes long in a large repository
	work.Go(func() { published, errs[0] = s.repo.Tree(ctx, s.tip) })
	work.Go(func() { ours, errs[1] = s.ours(ctx, o.Staged) })
	work.Go(func() { changes, errs[2] = s.repo.Changed(ctx, s.since, o.Staged) })
	work.Wait()
	if err := cmp.Or(errs[:]...); err != nil {
		return err
	}
	s.setChanges(changes)
	s.published, s.ancestor, s.current = git.Files{Tree: published}, git.Files{Tree: published}, ours
	if s.since == s.tip {
		return nil
	}
	ancestor, err := s.repo.Tree(ctx, s.since)
	if err != nil {
		return err
	}
	s.ancestor = git.Files{Tree: ancestor}
	s.current, err = merge(ctx, s.repo, ours, published, ancestor, changes)
	return err
}

func (s *scope) setChanges(changes []git.Change) {
	s.changes, s.changed = changes, map[string]bool{}
	for _, c := range changes {
		s.changed[c.Path] = true
		if c.Kind == git.Submodule {
			s.submodules = append(s.submodules, c.Path)
		}
		if c.Old != "" {
			s.changed[c.Old] = true
		}
	}
}

// lookBack finds the schemas of a repository that a change leaves without one,
// where nobody says where they are.
func (s *scope) lookBack(cfg *config.Config) error {
	if cfg.HasPlaces() {
		return nil
	}
	if err := cfg.Fill(s.ancestor); err != nil {
		return err
	}
	if s.layout = layoutOf(cfg); cfg.File != "" || cfg.HasPlaces() {
		return nil
	}
	_, err := config.Discover(cfg.Root, s.unignored)
	if errors.Is(err, config.ErrNothing) {
		if deleted, _ := contracts.Files(s.ancestor, cfg.Contracts, true); len(deleted) > 0 {
			return nil
		}
	}
	return err
}

// findBase sets ref, tip and since.
func (s *scope) findBase(ctx context.Context, o Options) (err error) {
	if ref, exact := strings.CutPrefix(o.Against, "="); ref != "" {
		s.ref = ref
		if s.tip, err = s.repo.Resolve(ctx, ref); err != nil {
			return err
		}
		if s.since = s.tip; !exact {
			s.since, err = s.repo.MergeBase(ctx, s.tip)
		}
		return err
	}
	base, err := s.repo.BaseRef(ctx)
	var missing *git.Error
	if o.Staged && errors.As(err, &missing) && missing.Missing == git.Commits {
		return nil // nothing is published before the first commit
	}
	if err != nil {
		return err
	}
	s.ref, s.tip = base.Ref, base.Commit
	if base.OnIt {
		return s.onBase(ctx, o.Staged)
	}
	s.since, err = s.repo.MergeBase(ctx, base.Commit)
	return err
}

// onBase compares the base branch with its first parent or, where something is
// staged or a subject's files are not committed yet, with its last commit.
func (s *scope) onBase(ctx context.Context, staged bool) error {
	head, err := s.repo.Head(ctx)
	if err != nil {
		return err
	}
	dirty := staged
	if !staged {
		if dirty, err = s.edited(ctx, head); err != nil {
			return err
		}
	}
	if dirty {
		s.ref, s.tip = "HEAD", head
	}
	s.since, s.landed = s.tip, !dirty
	return nil
}

// edited reports whether the work tree changes a subject's schema or a file that one refers to, or adds
// the baseline. Other JSON files, such as an earlier step's report, must not hide the last commit.
func (s *scope) edited(ctx context.Context, head string) (bool, error) {
	changes, err := s.repo.Changed(ctx, head, false)
	if err != nil {
		return false, err
	}
	if slices.ContainsFunc(changes, func(c git.Change) bool {
		return c.Kind == git.Added && discover.OwnName(c.Path) == "evctl.baseline.yaml"
	}) {
		return true, nil // the first baseline is about the last commit too
	}
	changes = slices.DeleteFunc(changes, func(c git.Change) bool {
		_, schema := schemafile.FormatOf(c.Path)
		return !schema && !discover.NamesVersion(c.Path) || discover.OwnName(c.Path) != ""
	})
	if len(changes) == 0 {
		return false, nil
	}
	files, err := s.ours(ctx, false)
	if err != nil {
		return false, err
	}
	registry, err := dir.Open(files, s.layout)
	if err != nil {
		return false, &UsageError{err, "evctl config verify"}
	}
	nowhere := s.layout.Dir == "" && len(s.layout.Patterns) == 0
	var others []string
	for _, c := range changes {
		// Whoever removes the last schema removes what tells where schemas are.
		if _, ok := registry.SubjectOf(c.Path); ok && !nowhere || nowhere && !exists(files, c.Path) {
			return true, nil
		}
		others = append(others, c.Path)
	}
	dependents, err := registry.Dependents(ctx, others...)
	return len(dependents) > 0, err
}

// touches reports whether a changed file meets a condition.
func (s *scope) touches(meets func(file string) bool) bool {
	for file := range s.changed {
		if meets(file) {
			return true
		}
	}
	return false
}

// movedInto reports whether a file or folder is gone, and went to one of the places.
func (s *scope) movedInto(place string, places []string) bool {
	for from, to := range s.moves() {
		if isBelow(from, place) && slices.ContainsFunc(places, func(other string) bool { return isBelow(to, other) }) {
			return !exists(s.current, place)
		}
	}
	return false
}

// moves maps the old paths of moved files to the new ones. Besides git's renames, a
// deleted and an added file are a move if no other has their name.
func (s *scope) moves() map[string]string {
	moves := map[string]string{}
	deleted, added := map[string][]string{}, map[string][]string{}
	for _, c := range s.changes {
		switch name := path.Base(c.Path); c.Kind {
		case git.Renamed:
			moves[c.Old] = c.Path
		case git.Deleted:
			deleted[name] = append(deleted[name], c.Path)
		case git.Added:
			added[name] = append(added[name], c.Path)
		}
	}
	for name, from := range deleted {
		if len(from) == 1 && len(added[name]) == 1 {
			moves[from[0]] = added[name][0]
		}
	}
	return moves
}

func (s *scope) ours(ctx context.Context, staged bool) (fs.FS, error) {
	switch {
	case staged:
		tree, err := s.repo.Index(ctx)
		return git.Files{Tree: tree}, err
	case s.repo.IsBare():
		tree, err := s.repo.Tree(ctx, "HEAD")
		return git.Files{Tree: tree}, err
	}
	return s.repo.Worktree()
}

func (s *scope) against(cfg *config.Config) report.Against {
	a := report.Against{Kind: "git", Name: s.ref, Commit: s.tip, MergeBase: s.since,
		Mode: cfg.Compatibility.String(), Policy: string(cfg.Semantics.Policy)}
	if s.tip == "" {
		a.Kind, a.Name = "none", ""
	}
	return a
}
