package schemas

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/text"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// maxUnregistered bounds the notes about subjects that the remote registry lacks.
const maxUnregistered = 10

// unregistered notes the checked subjects that the remote registry does not know. If it
// knows no published subject at all, the names or permissions are probably wrong, and
// that is a finding. The change that connects the registry gets a note instead, because the
// first push can only follow the merge.
func (r ruleChecker) unregistered(ctx context.Context, verdicts []subjectResult) ([]evctl.Finding, error) {
	unknown := slices.DeleteFunc(slices.Clone(verdicts), func(v subjectResult) bool { return len(v.remote) > 0 || v.unreadable })
	if len(unknown) == 0 || !r.Scope.Has(check.Coverage) {
		return nil, nil
	}
	listed, err := r.Registries.Remote.RemoteSubjects(ctx)
	if err != nil && len(unknown) == len(verdicts) { // else the list only supplies similar names
		return nil, err
	}
	names := r.RemoteNames()
	for _, v := range unknown[:min(len(unknown), maxUnregistered)] {
		note := fmt.Sprintf("%s is compared with git only: the registry has no subject %q", v.subject, names.Theirs(v.subject))
		if !r.Registries.IsPublished(v.subject) {
			note = fmt.Sprintf("%s is new: the registry has no subject %q yet", v.subject, names.Theirs(v.subject))
		}
		near := names.Near(v.subject, listed)
		if len(near) > 0 {
			note += "; similar: " + strings.Join(near, ", ")
		}
		mayBeMisnamed := len(near) > 0 || r.Registries.Switched && len(unknown) < len(verdicts)
		if mayBeMisnamed {
			r.out.Notes = append(r.out.Notes, note)
		} else {
			r.out.NoteBackground(note)
		}
	}
	if more := len(unknown) - maxUnregistered; more > 0 {
		r.out.NoteBackground("the registry lacks " + text.Count(more, "more subject", "more subjects"))
	}
	published := r.Registries.Published.Subjects()
	if len(published) == 0 || len(unknown) < len(verdicts) || names.Known(listed)+sources.NamesOf(r.Policy.Config.Registry.SubjectName, r.Registries.Published).Known(listed) > 0 {
		return nil, nil
	}
	f := registryrules.NotChecked.At(r.Policy.Config.Position("registry"), "not checked: the registry %s knows no subject of this repository, such as %q",
		sources.Host(r.Policy.Config.Registry), names.Theirs(published[0]))
	f.Key = sources.NoSubjectKnown
	connect := r.connectAdvice()
	f.Remedy = connect + "; if nothing is registered yet, run evctl registry push, and use --offline until then; else check registry.context and the permissions of the credentials"
	if template := sources.DetectNaming(r.Registries.Published, listed); template != "" && sources.NamesOf(template, r.Registries.Published).Known(listed) > 0 {
		f.Key = sources.OtherStrategy
		f.Remedy = fmt.Sprintf("%s, or set registry.subject-name to %q in evctl.yaml", connect, template)
	}
	startsEmpty := len(listed) == 0 && r.Registries.FormerRemote == nil
	addsVersion := slices.ContainsFunc(verdicts, func(v subjectResult) bool { return v.fresh })
	if f.Key == sources.NoSubjectKnown && r.Registries.Switched && (startsEmpty || !addsVersion) {
		r.out.Notef("the registry %s knows no subject of this repository: %s; if nothing is registered yet, run evctl registry push after the merge",
			sources.Host(r.Policy.Config.Registry), connect)
		return nil, nil
	}
	r.out.Introduced[f.ID()] = true
	return []evctl.Finding{f}, nil
}

// connectAdvice names the command that finds the remote names. That command takes the
// address in evctl.yaml, even if --registry replaces the address for this check.
func (r ruleChecker) connectAdvice() string {
	remote := r.Policy.Written.Registry
	if !remote.Remote() {
		remote = r.Policy.Config.Registry
	}
	return "run evctl init" + sources.AddressOf(remote).Flag() + " to find the subjects by their content"
}
