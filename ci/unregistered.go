package ci

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/text"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// maxUnregistered bounds the notes about subjects that the remote registry lacks.
const maxUnregistered = 10

// unregistered notes the checked subjects that the remote registry does not know. If it
// knows no published subject at all, the names or permissions are probably wrong, and
// that is a finding.
func (r *run) unregistered(ctx context.Context, s *sides, verdicts []judged) ([]evctl.Finding, error) {
	unknown := slices.DeleteFunc(slices.Clone(verdicts), func(v judged) bool { return len(v.remote) > 0 || v.unreadable })
	if len(unknown) == 0 || s.old {
		return nil, nil
	}
	listed, err := s.remote.RemoteSubjects(ctx)
	if err != nil && len(unknown) == len(verdicts) { // else the list only supplies similar names
		return nil, err
	}
	names := r.remoteNames(s)
	for _, v := range unknown[:min(len(unknown), maxUnregistered)] {
		note := fmt.Sprintf("%s is compared with git only: the registry has no subject %q", v.subject, names.Theirs(v.subject))
		if !s.isPublished(v.subject) {
			note = fmt.Sprintf("%s is new: the registry has no subject %q yet", v.subject, names.Theirs(v.subject))
		}
		if near := names.Near(v.subject, listed); len(near) > 0 {
			note += "; similar: " + strings.Join(near, ", ")
		}
		r.notes = append(r.notes, note)
	}
	if more := len(unknown) - maxUnregistered; more > 0 {
		r.notes = append(r.notes, "the registry lacks "+text.Count(more, "more subject", "more subjects"))
	}
	published := s.git.Subjects()
	if len(published) == 0 || len(unknown) < len(verdicts) || names.Known(listed)+sources.NamesOf(r.config.Registry.SubjectName, s.git).Known(listed) > 0 {
		return nil, nil
	}
	f := registryrules.NotChecked.At(r.config.Position("registry"), "not checked: the registry %s knows no subject of this repository, such as %q",
		hosts(r.config.Registry), names.Theirs(published[0]))
	f.Key = sources.NoSubjectKnown
	f.Remedy = "run evctl registry push if nothing is registered yet, and use --offline until then; else check registry.subject-name, registry.context and the permissions of the credentials"
	if template := sources.DetectNaming(s.git, listed); template != "" && sources.NamesOf(template, s.git).Known(listed) > 0 {
		f.Key, f.Remedy = sources.OtherStrategy, fmt.Sprintf("set registry.subject-name to %q in evctl.yaml", template)
	}
	if f.Key == sources.NoSubjectKnown && s.switched && !slices.ContainsFunc(verdicts, func(v judged) bool { return v.fresh }) {
		return nil, nil // the first push to this registry can only follow the merge
	}
	r.coverage.pinned[f.ID()] = true
	return []evctl.Finding{f}, nil
}
