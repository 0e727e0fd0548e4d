package ci

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
)

// byTag reports whether only tagged commits are published.
func (r *run) byTag() bool { return r.config.Published.Tags != "" }

// requireTags refuses a clone without the releases. A change that replaces a glob which
// matches nothing is held to every commit of the base branch instead.
func (r *run) requireTags(ctx context.Context) error {
	if !r.byTag() {
		return nil
	}
	err := git.RequireTags(ctx, r.scope.repo, r.config.Published.Tags)
	var lacks *git.Error
	if r.underBase && r.written.Published != r.config.Published && errors.As(err, &lacks) && lacks.Missing == git.Ref {
		r.config.Published.Tags, err = "", nil
	}
	return err
}

// checkReleases makes sure that the clone has all releases, and notes which one is the latest.
func (r *run) checkReleases(ctx context.Context) error {
	if !r.byTag() || r.scope.tip == "" {
		return nil
	}
	glob := r.config.Published.Tags
	releases, err := git.ReadReleases(ctx, r.scope.repo, glob, r.scope.tip)
	if err != nil {
		return err
	}
	note := fmt.Sprintf("published are the tags that match %q; the latest is %s", glob, releases.Latest)
	if releases.Latest == "" {
		note = fmt.Sprintf("published are the tags that match %q; none precedes this change", glob)
	}
	r.notes = append(r.notes, note)
	if r.options.Staged || r.options.Offline {
		return nil
	}
	if err = releases.CheckOrigin(ctx); err != nil && !errors.As(err, new(*git.Error)) {
		r.notes, err = append(r.notes, "only the tags of this clone count: origin could not be asked for others"), nil
	}
	return err
}

// withoutOwnReleases drops the version files that the change has and that only a tag on
// the change publishes, so that they are checked as new.
func (r *run) withoutOwnReleases(ctx context.Context, s *sides, subject string, history, now []dir.State) ([]dir.State, error) {
	if !r.byTag() || len(history) == 0 || s.current.InPlace(subject) {
		return history, nil
	}
	releases, err := git.ReadReleases(ctx, r.scope.repo, r.config.Published.Tags, r.scope.tip)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(history, func(state dir.State) bool {
		return releases.Pending[state.Commit] && slices.ContainsFunc(now, func(v dir.State) bool { return v.Version == state.Version })
	}), nil
}

// openDrafts opens the base branch's files, whether they are released or not; nil if it cannot.
func (r *run) openDrafts(s *sides) *dir.Registry {
	drafts, err := dir.Open(r.scope.published, r.publishedLayout())
	if err != nil {
		return nil
	}
	drafts.Follow(s.current, r.scope.moves())
	return drafts
}

// draft returns what the base branch has in the place of a new version, or nil.
func (s *sides) draft(ctx context.Context, v *evctl.Schema) *evctl.Schema {
	if s.drafts == nil || s.drafts() == nil {
		return nil
	}
	versions, _ := s.drafts().Versions(ctx, v.Subject) // reads no history, so it cannot fail
	if at := slices.IndexFunc(versions, func(d *evctl.Schema) bool { return d.File == v.File }); at >= 0 {
		return versions[at]
	}
	if len(versions) == 0 {
		return nil
	}
	return versions[len(versions)-1]
}

// releasedAt returns the time of the first release that has a published version.
func (r *run) releasedAt(ctx context.Context, s *sides, v *evctl.Schema) (time.Time, error) {
	states, err := s.git.Revisions(ctx, v.Subject, v.Version)
	if err != nil || len(states) == 0 {
		return r.options.Now, err
	}
	times, err := git.Times(ctx, r.scope.repo, []string{states[0].Commit})
	return times[states[0].Commit], err
}

// tagsDirection allows only the removal of the key, and only if the base branch has every
// release. Another glob may miss future releases, whatever it matches today.
func tagsDirection(s *scope, was, is string) []loosening {
	looser := is != was && (is != "" || git.HasOtherTags(context.Background(), s.repo, was, s.tip))
	return loosenedIf(looser, show(was), show(is))
}
