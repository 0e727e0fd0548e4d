package schemas

import (
	"context"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
)

// successions tells when each version of a subject was replaced by a published one.
func (r ruleChecker) successions(ctx context.Context, name string) (func(int) (time.Time, bool), error) {
	if r.Registries.Head.InPlace(name) && r.Registries.Published != nil {
		replaced, err := r.replacedAt(ctx, name)
		return func(version int) (time.Time, bool) { return replaced[version], !replaced[version].IsZero() }, err
	}
	published, err := r.publishedAt(ctx, name)
	if err == nil {
		err = r.addRegistered(ctx, name, published)
	}
	return succession(published), err
}

// replacedAt returns when each version of a file edited in place was last replaced. A file
// may return to an earlier content, so the numbers do not tell the order.
func (r ruleChecker) replacedAt(ctx context.Context, name string) (map[int]time.Time, error) {
	states, err := r.Registries.Published.States(ctx, name)
	if err != nil || len(states) == 0 {
		return nil, err
	}
	var commits []string
	for _, state := range states {
		commits = append(commits, state.Commit)
	}
	times, err := git.Times(ctx, r.Change.Repo, commits)
	replaced := map[int]time.Time{}
	for i, next := range states[1:] {
		replaced[states[i].Version] = times[next.Commit]
	}
	delete(replaced, states[len(states)-1].Version)
	return replaced, err
}

// publishedAt returns when each published version of a subject came to the base
// branch, or was first in a tagged commit.
func (r ruleChecker) publishedAt(ctx context.Context, name string) (map[int]time.Time, error) {
	out := map[int]time.Time{}
	if r.Registries.Published == nil || !r.Change.HasBase() {
		return out, nil
	}
	versions, err := r.Registries.Published.Versions(ctx, name)
	if err != nil {
		return nil, err
	}
	for _, v := range versions {
		if r.Policy.ByTag() {
			if out[v.Version], err = r.releasedAt(ctx, v); err != nil {
				return nil, err
			}
			continue
		}
		history, err := r.Change.Repo.FirstParentHistory(ctx, r.Change.Base.Commit, v.File, "")
		if err != nil {
			return nil, err
		}
		if len(history) > 0 {
			out[v.Version] = history[0].Time
		}
	}
	return out, nil
}

// addRegistered counts the versions that only the remote registry has published, as
// after a pull. Their date is unknown, so it is today.
func (r ruleChecker) addRegistered(ctx context.Context, name string, published map[int]time.Time) error {
	if r.Registries.Remote == nil {
		return nil
	}
	registered, err := r.Registries.Remote.Versions(ctx, name)
	if err != nil {
		return err
	}
	versions, err := r.Registries.Head.Versions(ctx, name)
	for _, v := range versions {
		if _, ok := published[v.Version]; !ok && findSame(ctx, registered, v) != nil {
			published[v.Version] = r.Now
		}
	}
	return err
}

// succession tells when the next version after one was published.
func succession(published map[int]time.Time) func(int) (time.Time, bool) {
	return func(version int) (time.Time, bool) {
		next := 0
		for v := range published {
			if v > version && (next == 0 || v < next) {
				next = v
			}
		}
		return published[next], next > 0
	}
}

// releasedAt returns the time of the first release that has a published version.
func (r ruleChecker) releasedAt(ctx context.Context, v *evctl.Schema) (time.Time, error) {
	states, err := r.Registries.Published.Revisions(ctx, v.Subject, v.Version)
	if err != nil || len(states) == 0 {
		return r.Now, err
	}
	times, err := git.Times(ctx, r.Change.Repo, []string{states[0].Commit})
	return times[states[0].Commit], err
}
