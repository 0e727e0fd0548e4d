package registry

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/sameschema"
	"github.com/evctl/evctl/registry/rules"
)

// Drift returns the versions that the remote registry has after the last one that git
// has too, or its latest if they share none. Versions are matched by content.
//
// Each is a warning: somebody registered it directly. It is an error if both sides
// numbered alike until then and git has other content under its number. Older versions
// that one side lacks, and versions that wait to be registered, are no drift.
//
// Findings point at git's file, or at its newest one.
func (j *Joined) Drift(ctx context.Context, subject string) ([]evctl.Finding, error) {
	git, err := j.git.Versions(ctx, subject)
	if err != nil {
		return nil, err
	}
	remote, err := j.remote.Versions(ctx, subject)
	if err != nil || len(git) == 0 || len(remote) == 0 {
		return nil, err
	}
	latest := sameschema.Key(ctx, remote[len(remote)-1])
	keys := make([]sameschema.Digest, len(git))
	for i, v := range slices.Backward(git) {
		if keys[i] = sameschema.Key(ctx, v); keys[i] == latest {
			return nil, nil
		}
	}
	inGit := map[sameschema.Digest]int{}
	for i, key := range keys {
		// Of equal versions, the one that the registry has under the same number counts.
		if at, seen := inGit[key]; !seen || !hasSame(ctx, remote, git[at]) || hasSame(ctx, remote, git[i]) {
			inGit[key] = i
		}
	}
	ahead := remote[len(remote)-1:]
	var pending []*evctl.Schema // git's later versions, if the numbers agreed before them
	for i, v := range slices.Backward(remote) {
		if at, shared := inGit[sameschema.Key(ctx, v)]; shared {
			if ahead = remote[i+1:]; git[at].Version == v.Version {
				pending = git[at+1:]
			}
			break
		}
	}
	var findings []evctl.Finding
	for _, v := range ahead {
		f := rules.Drift.At(evctl.Position{File: git[len(git)-1].File}, "version %d of %s is in the registry but not in git", v.Version, subject)
		f.Severity = evctl.Warning
		if other := find(pending, v.Version); other != nil {
			f = rules.Drift.At(evctl.Position{File: other.File}, "version %d of %s differs between git and the registry", v.Version, subject)
		}
		f.Subject, f.Key = subject, fmt.Sprint(v.Version)
		findings = append(findings, f)
	}
	evctl.SortFindings(findings)
	return findings, nil
}

// hasSame reports whether versions has the content of v under its number.
func hasSame(ctx context.Context, versions []*evctl.Schema, v *evctl.Schema) bool {
	other := find(versions, v.Version)
	return other != nil && sameschema.Same(ctx, v, other)
}

// Looser reports whether mode a asks for less than mode b in some direction.
func Looser(a, b evctl.Mode) bool {
	asks := b.Backward || b.Forward
	return b.Backward && !a.Backward || b.Forward && !a.Forward || asks && b.All && !a.All
}

// ModeDrift returns a finding if the remote registry holds a subject to another
// mode than the configuration does. remote is the registry's own word for it.
func ModeDrift(subject string, at evctl.Position, ours, theirs evctl.Mode, remote string) []evctl.Finding {
	if ours == theirs {
		return nil
	}
	effect := "the registry will reject changes that evctl accepts"
	if Looser(theirs, ours) {
		effect = "the registry accepts changes that evctl rejects"
	}
	f := rules.ModeDrift.At(at, "the compatibility mode of %s is %s in this repository but %s in the registry: %s", subject, ours, remote, effect)
	f.Subject, f.Key = subject, "registry"
	return []evctl.Finding{f}
}

// WouldRefuse returns the finding for a version that passes here and that the
// remote registry refuses. strict is our judgement under the strict policy,
// from which the event is taken; it may be empty.
func WouldRefuse(s *evctl.Schema, reason string, strict evctl.Judgement) evctl.Finding {
	f := rules.WouldRefuse.At(evctl.Position{File: s.File}, "the registry rejects this version of %s: %s", s.Subject, reason)
	f.Subject = s.Subject
	for _, cause := range strict.Findings {
		if cause.Witness != nil {
			f.Witness, f.Direction, f.Path, f.Breaks, f.Old = cause.Witness, cause.Direction, cause.Path, cause.Breaks, cause.Old
			if cause.Position.File == s.File {
				f.Position = cause.Position
			}
			break
		}
	}
	return f
}
