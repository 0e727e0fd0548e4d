package schemas

import (
	"context"
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/registry/dir"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// settings returns a subject's settings with only the retirements that count, and a finding for each
// exception that does not allow its retirement. Under the base branch's settings, a new
// retirement by evidence does not count yet, except in a subject that is just pulled, which
// has no settings on the base branch.
func (c *comparer) settings(j *subjectResult) dir.Settings {
	settings := c.Settings(j.subject)
	var published dir.Settings
	if c.Registries.Published != nil {
		published = c.Registries.Published.Settings(j.subject)
	}
	pulled := len(j.remote) > 0 && !c.Registries.IsPublished(j.subject)
	var kept []dir.Retirement
	for _, entry := range settings.Retired {
		asked := entry.Versions
		entry.Versions = slices.DeleteFunc(slices.Clone(asked), func(version int) bool {
			if entry.Exception == "" {
				return c.Policy.SubjectSettings == policy.BaseSide && !pulled && !published.IsRetired(version)
			}
			return !c.allowsRetirement(entry.Exception, j.subject, version, published.IsRetired(version))
		})
		kept = append(kept, entry)
		if entry.Exception == "" {
			continue
		}
		if len(entry.Versions) > 0 {
			j.rests = append(j.rests, entry.Exception)
		}
		if len(entry.Versions) < len(asked) {
			f := registryrules.InvalidSettings.At(c.Registries.Head.SettingsPosition(j.subject, "retired"),
				"versions %v are retired by %s, which is not an approved exception for this retirement", asked, entry.Exception)
			f.Subject = j.subject
			f.Path = "/retired"
			f.Key = entry.Exception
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
func (c *comparer) allowsRetirement(id, subject string, version int, published bool) bool {
	file := c.Policy.Exceptions
	if file == nil || !file.Holds(id, c.Policy.ExceptionRun) {
		return false
	}
	m := file.Find(id).Match
	fitsSubject := m.Subject == "" || m.Subject == subject
	if published && m.Service == "" && fitsSubject {
		return true
	}
	var findings []evctl.Finding
	for _, rule := range []evctl.Rule{registryrules.RetiredVersionRead, registryrules.RetiredTooEarly, registryrules.RetirementUnproven} {
		findings = append(findings, evctl.Finding{Rule: rule.ID, Subject: subject, Path: "/retired", Key: strconv.Itoa(version)})
	}
	alone := exceptions.File{Exceptions: []exceptions.Exception{*file.Find(id)}}
	return slices.ContainsFunc(alone.Apply(findings, c.Policy.ExceptionRun)[:len(findings)], evctl.Finding.Waived)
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
	return Retire(remote, func(version int) bool { return retired[version] })
}

// retirements judges the versions that the subjects looked at take out of the
// comparison, by what contracts and the organisation say of their events.
func (r ruleChecker) retirements(ctx context.Context) ([]evctl.Finding, error) {
	var found []evctl.Finding
	var past *consumers.Past
	for _, name := range r.Subjects() {
		settings := r.Settings(name)
		if !slices.ContainsFunc(settings.Retired, func(e dir.Retirement) bool { return e.Exception == "" }) {
			continue
		}
		declared, err := r.out.Consumers(ctx)
		if err != nil {
			return nil, err
		}
		if past == nil {
			places := r.Policy.Consumers(r.Change)
			if past, err = consumers.ReadPast(places.Config, places.Files, declared); err != nil {
				return nil, err
			}
		}
		life := life(name, r.Registries.Head.Topic(name), declared, past)
		life.Now = r.Now
		if life.Succeeded, err = r.successions(ctx, name); err != nil {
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
