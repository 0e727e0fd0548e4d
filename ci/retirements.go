package ci

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
	"github.com/evctl/evctl/registry/rules"
)

// settingsOf returns a subject's settings under the run's policy, with the retirements
// that the change asks for.
func (r *run) settingsOf(s *sides, subject string) dir.Settings {
	settings := s.current.Settings(subject)
	if r.underBase && s.isPublished(subject) {
		retired := settings.Retired
		settings = s.git.Settings(subject)
		settings.Retired = retired
	}
	return settings
}

// settings is settingsOf with only the retirements that count, and a finding for each
// exception that does not allow its retirement. Under the base branch's policy, a new
// retirement by evidence does not count yet, except in a subject that is just pulled, which
// has no settings on the base branch.
func (r *run) settings(s *sides, j *judged) dir.Settings {
	settings := r.settingsOf(s, j.subject)
	var published dir.Settings
	if s.git != nil {
		published = s.git.Settings(j.subject)
	}
	pulled := len(j.remote) > 0 && !s.isPublished(j.subject)
	var kept []dir.Retirement
	for _, entry := range settings.Retired {
		asked := entry.Versions
		entry.Versions = slices.DeleteFunc(slices.Clone(asked), func(version int) bool {
			if entry.Exception == "" {
				return r.underBase && !pulled && !published.IsRetired(version)
			}
			return !r.allowsRetirement(entry.Exception, j.subject, version, published.IsRetired(version))
		})
		kept = append(kept, entry)
		if entry.Exception == "" {
			continue
		}
		if len(entry.Versions) > 0 {
			j.rests = append(j.rests, entry.Exception)
		}
		if len(entry.Versions) < len(asked) {
			f := rules.InvalidSettings.At(s.current.SettingsPosition(j.subject, "retired"),
				"versions %v are retired by %s, which is not an approved exception for this retirement", asked, entry.Exception)
			f.Subject, f.Path, f.Key = j.subject, "/retired", entry.Exception
			f.Remedy = "retire them with evidence, file an exception for the finding that follows, and name it once it is approved"
			j.findings = append(j.findings, f)
		}
	}
	settings.Retired = kept
	return settings
}

// allowsRetirement reports whether an exception holds and covers a finding that the
// retirement could cause. One that the base branch already names for it may be filed
// under any rule, as the first release allowed, but not for another subject or a service.
func (r *run) allowsRetirement(id, subject string, version int, published bool) bool {
	file := r.waivers.file
	if file == nil || !file.Holds(id, r.waivers.run) {
		return false
	}
	if m := file.Find(id).Match; published && m.Service == "" && (m.Subject == "" || m.Subject == subject) {
		return true
	}
	var findings []evctl.Finding
	for _, rule := range []evctl.Rule{rules.RetiredVersionRead, rules.RetiredTooEarly, rules.RetirementUnproven} {
		findings = append(findings, evctl.Finding{Rule: rule.ID, Subject: subject, Path: "/retired", Key: strconv.Itoa(version)})
	}
	alone := exceptions.File{Exceptions: []exceptions.Exception{*file.Find(id)}}
	return slices.ContainsFunc(alone.Apply(findings, r.waivers.run)[:len(findings)], evctl.Finding.Waived)
}

// retirements judges the versions that the subjects looked at take out of the
// comparison, by what contracts and the organisation say of their events.
func (r *run) retirements(ctx context.Context, s *sides) ([]evctl.Finding, error) {
	var found []evctl.Finding
	var past *consumers.Past
	for _, name := range s.looksAt() {
		settings := r.settingsOf(s, name)
		if !slices.ContainsFunc(settings.Retired, func(e dir.Retirement) bool { return e.Exception == "" }) {
			continue
		}
		declared, err := r.readers(ctx, s)
		if err != nil {
			return nil, err
		}
		if past == nil {
			cfg, files := r.policyFiles(s)
			if past, err = consumers.ReadPast(cfg, files, declared); err != nil {
				return nil, err
			}
		}
		life := life(name, s.current.Topic(name), declared, past)
		life.Now = r.options.Now
		if life.Succeeded, err = r.successions(ctx, s, name); err != nil {
			return nil, err
		}
		found = append(found, dir.Retirements(name, settings, life)...)
	}
	return found, nil
}

// life is what contracts say of a subject's readers and publishers.
func life(name, topic string, declared *consumers.Declared, past *consumers.Past) dir.Life {
	var out dir.Life
	for _, c := range declared.Of(name) {
		out.Readers = append(out.Readers, dir.Party{Name: c.Service, Versions: c.Versions, Position: c.Position})
	}
	for _, c := range declared.Contracts {
		for i, p := range c.Spec.Publishes {
			if at := slices.Index(p.Events, name); at >= 0 {
				out.Publishers = append(out.Publishers, dir.Party{Name: c.Metadata.Name, Position: c.Position("spec", "publishes", i, "events", at)})
			}
		}
	}
	if unknown := declared.Unknown(); unknown != "" {
		out.Claims = append(out.Claims, dir.Claim{Who: "the consumers", Why: unknown})
	}
	for _, claim := range past.Claims(name, topic) {
		out.Claims = append(out.Claims, dir.Claim{Who: claim.Who, For: claim.For.Duration, Text: claim.For.String(), Why: claim.Why, Position: claim.Position})
	}
	return out
}

// successions tells when each version of a subject was replaced by a published one.
func (r *run) successions(ctx context.Context, s *sides, name string) (func(int) (time.Time, bool), error) {
	if s.current.InPlace(name) && s.git != nil {
		replaced, err := r.replacedAt(ctx, s, name)
		return func(version int) (time.Time, bool) { return replaced[version], !replaced[version].IsZero() }, err
	}
	published, err := r.publishedAt(ctx, s, name)
	if err == nil {
		err = r.addRegistered(ctx, s, name, published)
	}
	return succession(published), err
}

// replacedAt returns when each version of a file edited in place was last replaced. A file
// may return to an earlier content, so the numbers do not tell the order.
func (r *run) replacedAt(ctx context.Context, s *sides, name string) (map[int]time.Time, error) {
	states, err := s.git.States(ctx, name)
	if err != nil || len(states) == 0 {
		return nil, err
	}
	var commits []string
	for _, state := range states {
		commits = append(commits, state.Commit)
	}
	times, err := git.Times(ctx, r.scope.repo, commits)
	replaced := map[int]time.Time{}
	for i, next := range states[1:] {
		replaced[states[i].Version] = times[next.Commit]
	}
	delete(replaced, states[len(states)-1].Version)
	return replaced, err
}

// publishedAt returns when each published version of a subject came to the base
// branch, or was first in a tagged commit.
func (r *run) publishedAt(ctx context.Context, s *sides, name string) (map[int]time.Time, error) {
	out := map[int]time.Time{}
	if s.git == nil || r.scope.tip == "" {
		return out, nil
	}
	versions, err := s.git.Versions(ctx, name)
	if err != nil {
		return nil, err
	}
	for _, v := range versions {
		if r.byTag() {
			if out[v.Version], err = r.releasedAt(ctx, s, v); err != nil {
				return nil, err
			}
			continue
		}
		history, err := r.scope.repo.FirstParentHistory(ctx, r.scope.tip, v.File, "")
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
func (r *run) addRegistered(ctx context.Context, s *sides, name string, published map[int]time.Time) error {
	if s.remote == nil {
		return nil
	}
	registered, err := s.remote.Versions(ctx, name)
	if err != nil {
		return err
	}
	versions, err := s.current.Versions(ctx, name)
	for _, v := range versions {
		if _, ok := published[v.Version]; !ok && findSame(ctx, registered, v) != nil {
			published[v.Version] = r.options.Now
		}
	}
	return err
}

// retireRemote marks the remote registry's versions that are retired. A retired number
// means the repository's version with its content, and the registry's number only if the
// repository has no such version.
func retireRemote(ctx context.Context, remote []*evctl.Schema, local []dir.State, settings dir.Settings) []*evctl.Schema {
	retired := map[int]bool{}
	for _, entry := range settings.Retired {
		for _, version := range entry.Versions {
			at := slices.IndexFunc(local, func(v dir.State) bool { return v.Version == version })
			if at < 0 {
				retired[version] = true
			} else if same := findSame(ctx, remote, local[at].Schema); same != nil {
				retired[same.Version] = true
			}
		}
	}
	return retire(remote, func(version int) bool { return retired[version] })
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
