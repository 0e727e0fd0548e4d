package schemas

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/consumers"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// guardRenames makes an error of each rename after which a consumer or the remote registry would
// no longer find the subject. A rename's key is the published name. A note that costs no guard is dropped.
func (r ruleChecker) guardRenames(ctx context.Context, edits []evctl.Finding) ([]evctl.Finding, error) {
	isRename := func(f evctl.Finding) bool { return f.Rule == registryrules.SubjectClaimedTwice.ID }
	for i, f := range edits {
		if !isRename(f) {
			continue
		}
		declared, err := r.out.Consumers(ctx)
		if err != nil {
			return nil, err
		}
		isPushed := r.Policy.Config.Registry.Remote() && !r.Registries.Head.Provisional(f.Subject)
		switch readers := declared.Of(f.Key); {
		case len(readers) > 0:
			edits[i].Message += fmt.Sprintf("; the consumer %s declares the old name", readers[0].Service)
		case len(declared.Unread) > 0:
			edits[i].Message += fmt.Sprintf("; %s cannot be read, and may declare the old name", declared.Unread[0].Position.File)
		case isPushed && r.RemoteNames().Theirs(f.Subject) == r.RemoteNames().Plain(f.Subject): // no topic, record or remote-name fixes the name
			edits[i].Message += "; the remote registry knows the versions by the old name"
		case f.Severity == evctl.Warning: // the text report prints no remedy for a warning
			edits[i].Message += "; " + f.Remedy
			continue
		default:
			continue
		}
		edits[i].Severity = evctl.Error
	}
	return slices.DeleteFunc(edits, func(f evctl.Finding) bool { return isRename(f) && f.Severity == evctl.Info }), nil
}

// namesakeNote names a consumer of an unknown subject that differs from the result's only in its folders, as a former name may.
func (c *comparer) namesakeNote(declared *consumers.Declared, result subjectResult) string {
	for _, reader := range declared.Consumers {
		isNamesake := reader.Subject != result.subject && path.Base(reader.Subject) == path.Base(result.subject)
		if isNamesake && len(result.findings) > 0 && !slices.Contains(c.Registries.Head.Subjects(), reader.Subject) {
			return fmt.Sprintf("%s consumes %s, which is no subject here; if that name means %s, add to event-types in evctl.yaml: %[2]q: %[3]q",
				reader.Service, reader.Subject, result.subject)
		}
	}
	return ""
}
