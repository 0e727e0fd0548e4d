// Package registries opens the states of the schema registry that a check compares, and finds
// the subjects that a change affects.
//
// Published is the tip of the base branch, or the tags that published.tags names, joined with the
// remote registry if one is configured. That registry and origin's tags are never asked offline.
//
// If origin has a release that the clone lacks, the check cannot run. If origin does not answer,
// the check adds a note.
package registries

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/layouts"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/dir"
)

// An opener fills the registries of its own copy of the input.
type opener struct {
	check.Input
	notes []string
}

// Open returns the registries of a check, linked with each other, and notes for the report.
func Open(ctx context.Context, in check.Input) (check.Registries, []string, error) {
	o := &opener{Input: in}
	o.Registries = check.Registries{Layout: sources.Layout(in.Policy.Config)}
	if !in.Scope.Has(check.Schemas) {
		return o.Registries, nil, nil
	}
	err := o.open(ctx)
	if err == nil && git.HidesSubmodules(o.Change.Repo) {
		r := &o.Registries
		if r.WithSubmodules, err = dir.Open(o.Change.Unignored, r.Layout); err == nil && r.Published != nil {
			r.Pair().AddLater(r.WithSubmodules)
		}
	}
	return o.Registries, o.notes, err
}

func (o *opener) open(ctx context.Context) (err error) {
	if o.Policy.ByTag() {
		if err := git.RequireTags(ctx, o.Change.Repo, o.Policy.Config.Published.Tags); err != nil {
			return err
		}
	}
	isIdle := o.needsNoSubjects()
	layout := o.Registries.Layout
	if isIdle {
		layout.Search = "" // the search reads every JSON and YAML file
	}
	if o.Registries.Head, err = dir.Open(o.Change.Compared(), layout); err != nil {
		return usage.Wrap(err, "evctl config verify")
	}
	if isIdle {
		return nil
	}
	if len(o.Registries.Head.Subjects()) > 0 && !o.Scope.ReachesSchemas(o.Change, o.Policy) {
		return o.keepNames(ctx)
	}
	if err := o.checkReleases(ctx); err != nil {
		return err
	}
	if err := o.openPublished(ctx); err != nil {
		return err
	}
	if err := o.requireInput(); err != nil {
		return err
	}
	if err := o.joinRemote(); err != nil {
		return err
	}
	if o.Scope.Subjects != nil {
		o.Registries.Touched = o.Scope.Subjects
		return nil
	}
	if o.Registries.Touched, err = o.affected(ctx); err != nil {
		return err
	}
	return o.requireMoves()
}

// needsNoSubjects reports whether a configured check can do without the search for schemas.
func (o *opener) needsNoSubjects() bool {
	if o.Policy.Config.File == "" || o.Scope.ReachesSchemas(o.Change, o.Policy) {
		return false
	}
	editsOnlyDocumentation := !o.Change.Touches(func(file string) bool { return !discover.IsDocumentation(file) })
	return editsOnlyDocumentation || !o.hasUsers()
}

// hasUsers reports whether contracts or sample events may ask for subjects.
func (o *opener) hasUsers() bool {
	cfg := o.Policy.Config
	files, err := discover.Glob(o.Change.Head.Files, slices.Concat(cfg.Contracts, cfg.Envelope.Events))
	return err != nil || len(files) > 0 || o.Scope.Subjects != nil
}

// keepNames gives the subjects their published names.
func (o *opener) keepNames(ctx context.Context) error {
	head := o.Registries.Head
	mayDiffer := !o.Registries.Layout.Provisional || slices.ContainsFunc(head.Subjects(), head.Unconfigured) || len(head.Unmatched()) > 0
	if !o.Change.HasBase() || !mayDiffer {
		return nil
	}
	published, err := dir.Published(ctx, o.Change.Repo, o.Change.Base.Commit, o.Policy.PublishedLayout())
	if err == nil {
		o.Registries.Pair().AddEarlier(published, nil)
	}
	return err
}

// openPublished opens the registries of the base branch, and links them with Head.
func (o *opener) openPublished(ctx context.Context) (err error) {
	r, layout := &o.Registries, o.Policy.PublishedLayout()
	if r.Published, err = dir.Published(ctx, o.Change.Repo, o.Change.Base.Commit, layout); err != nil {
		return err
	}
	if r.Ancestor, err = dir.Open(o.Change.Ancestor.Files, layout); err != nil {
		return err
	}
	known := r.Published.Subjects()
	//lint:ignore SA1019 deprecated for users of the library, and kept for the gate
	r.Published.Recall(func() ([]dir.FormerLayout, error) {
		addsSubject := len(change.Union(known, r.Head.Subjects())) > len(known) // a search is slow, so only a new subject pays for it
		return layouts.Former(ctx, o.Change, o.Policy, addsSubject)
	})
	sources.Link(r.Head, r.Published, o.Change.Moves, r.Ancestor)
	r.Joined = r.Published
	r.Original = sync.OnceValue(func() *dir.Registry { return o.openOriginal(ctx) })
	if o.Policy.ByTag() {
		r.Drafts = sync.OnceValue(o.openDrafts)
	}
	return nil
}

// openOriginal opens what is published under the base branch's layout, if the change adds
// places. These can hide a file that a published version refers to.
func (o *opener) openOriginal(ctx context.Context) *dir.Registry {
	if o.Policy.Base == nil {
		return nil
	}
	layout := sources.Layout(o.Policy.Base)
	layout.Tags = o.Policy.Config.Published.Tags
	if reflect.DeepEqual(layout, o.Policy.PublishedLayout()) {
		return nil
	}
	original, err := dir.Published(ctx, o.Change.Repo, o.Change.Base.Commit, layout)
	if err != nil {
		return nil
	}
	o.Registries.Pair().AddEarlier(original, o.Change.Moves)
	return original
}

// openDrafts opens the base branch's files, whether they are released or not; nil if it cannot.
func (o *opener) openDrafts() *dir.Registry {
	drafts, err := dir.Open(o.Change.Base.Files, o.Policy.PublishedLayout())
	if err != nil {
		return nil
	}
	o.Registries.Pair().AddEarlier(drafts, o.Change.Moves)
	return drafts
}

// checkReleases makes sure that the clone has all releases, and notes which one is the latest.
func (o *opener) checkReleases(ctx context.Context) error {
	if !o.Policy.ByTag() || !o.Change.HasBase() {
		return nil
	}
	glob := o.Policy.Config.Published.Tags
	releases, err := git.ReadReleases(ctx, o.Change.Repo, glob, o.Change.Base.Commit)
	if err != nil {
		return err
	}
	note := fmt.Sprintf("published are the tags that match %q; the latest is %s", glob, releases.Latest)
	if releases.Latest == "" {
		note = fmt.Sprintf("published are the tags that match %q; none precedes this change", glob)
	}
	o.notes = append(o.notes, note)
	if o.Offline {
		return nil
	}
	err = releases.CheckOrigin(ctx)
	if err != nil && !errors.As(err, new(*git.Error)) {
		o.notes = append(o.notes, "only the tags of this clone count: origin could not be asked for others")
		return nil
	}
	return err
}

// joinRemote adds the remote registry to what is published, if there is one and it
// may be asked.
func (o *opener) joinRemote() error {
	if !o.Policy.Config.Registry.Remote() {
		return nil
	}
	if o.Offline {
		o.Registries.RemoteSkipped = true
		flag := "--offline"
		if o.Change.Staged {
			flag = "--staged"
		}
		o.notes = append(o.notes, fmt.Sprintf("compared with git only: %s skips the registry %s", flag, sources.Host(o.Policy.Config.Registry)))
		return nil
	}
	remote, err := sources.OpenRemote(o.Policy.Config.Registry, o.Registries.Head, o.Registries.Published) // the names of a push
	if err != nil {
		return err
	}
	if o.Registries.FormerRemote, err = sources.OpenRemote(o.Policy.Config.Registry, o.Registries.Published, o.Registries.Head); err != nil {
		return err
	}
	o.Registries.Remote = remote
	o.Registries.Joined = registry.Join(o.Registries.Published, o.Registries.FormerRemote)
	was, now := o.Policy.FormerRegistry, o.Policy.Config.Registry
	if was != now {
		if o.Registries.FormerRemote, err = sources.OpenRemote(was, o.Registries.Published, o.Registries.Head); err != nil {
			return err
		}
	}
	o.Registries.Switched = was.URL != now.URL || was.Context != now.Context || was.Glue != now.Glue
	before := sources.NamesOf(was.SubjectName, o.Registries.Published, o.Registries.Head)
	after := o.RemoteNames()
	o.Registries.Renames = func(subject string) bool {
		return o.Registries.FormerRemote != nil && before.Theirs(subject) != after.Theirs(subject)
	}
	return nil
}
