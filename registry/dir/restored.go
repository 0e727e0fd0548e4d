package dir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/rules"
)

// restored reports a new version that differs from a deleted one of the same name. Where only
// releases are published, these still have the deleted version.
func restored(ctx context.Context, published evctl.Source, s *subject, v *evctl.Schema) (findings []evctl.Finding, err error) {
	defer warnOfPartialClone(s, &findings, &err)
	r, ok := published.(*Registry)
	if !ok || r.byTag() {
		return nil, nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	deleted, err := r.deletedFiles(ctx, s)
	for _, gone := range deleted {
		if version, ok := discover.ParseVersion(gone.version); !ok || version.String() != s.labels[v.Version] {
			continue
		}
		then := gone.before()
		if _, err := fs.ReadFile(then.fsys, gone.file); errors.As(err, new(*git.Error)) {
			return nil, err
		}
		was, err := then.whole(ctx, then.files[gone.file])
		if err != nil {
			return nil, err
		}
		old := exactly(was.versions, was.number(s.labels[v.Version]))
		if old == nil {
			continue // a copy or a link
		}
		file := unchanged(old, v)
		if file == "" {
			break
		}
		if renamed, err := r.hasContent(ctx, s.name, old); renamed || err != nil {
			return nil, err
		}
		f := immutable(v, old, file, false, 0)
		f.Message += fmt.Sprintf(": commit %.7s deleted %s, which then said or referred to something else", gone.Commit, path.Base(gone.file))
		f.Remedy = fmt.Sprintf("restore the content of commit %.7s, and put the change in a new version file%s", gone.Parent, orAccept)
		return []evctl.Finding{f}, nil
	}
	return nil, err
}

// warnOfPartialClone replaces the error that an earlier file is not in the clone: version files need no history.
func warnOfPartialClone(s *subject, findings *[]evctl.Finding, err *error) {
	if missing, ok := errors.AsType[*git.Error](*err); ok && missing.Missing == git.Object {
		f := rules.NotChecked.At(evctl.Position{File: s.anyFile()}, "not checked whether a deleted version of %s returns: the clone lacks an earlier evctl.yaml or schema", s.name)
		f.Subject, f.Key, f.Severity, f.Remedy = s.name, "deleted versions", evctl.Warning, "let git fetch missing objects, or run "+missing.Hint
		*findings, *err = append(*findings, f), nil
	}
}

// hasContent reports whether a version of a subject has the content of a deleted file, which
// was then renamed, not deleted.
func (r *Registry) hasContent(ctx context.Context, name string, deleted *evctl.Schema) (bool, error) {
	s, err := r.whole(ctx, name)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(s.versions, func(v *evctl.Schema) bool { return unchanged(deleted, v) == "" }), nil
}

// returned reports the versions that a subject had when it was deleted, and lacks now that it is
// back: without them, nothing is compared.
func returned(ctx context.Context, published evctl.Source, s *subject) (findings []evctl.Finding, err error) {
	defer warnOfPartialClone(s, &findings, &err)
	r, ok := published.(*Registry)
	if !ok || r.byTag() || r.subjects[s.name] != nil && !r.subjects[s.name].absent {
		return nil, nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	deleted, err := r.deletedFiles(ctx, s)
	if len(deleted) > 0 && deleted[0].version == "" && deleted[0].in != r && deleted[0].before().files[deleted[0].file] == s.name {
		gone := deleted[0] // edited in place, where the layout no longer looks for the subject's history
		f := rules.VersionRemoved.At(evctl.Position{File: s.anyFile()}, "%s returns without the versions that %s had up to commit %.7s, and is not compared with them",
			s.name, gone.file, gone.Parent)
		f.Subject, f.Key = s.name, path.Base(gone.file)
		f.Remedy = fmt.Sprintf("restore the subject as %s, with its entry in evctl.yaml, and move it in a later change%s", gone.file, orAccept)
		return []evctl.Finding{f}, err
	}
	for _, gone := range deleted {
		version, ok := discover.ParseVersion(gone.version)
		if !ok || gone.Commit != deleted[0].Commit || s.number(version.String()) != 0 || gone.before().files[gone.file] != s.name {
			continue
		}
		f := rules.VersionRemoved.At(evctl.Position{File: s.anyFile()}, "%s returns without its published version %s, which commit %.7s deleted, and is not compared with it",
			s.name, version, gone.Commit)
		f.Subject, f.Key = s.name, path.Base(gone.file)
		f.Remedy = fmt.Sprintf("restore %s of commit %.7s%s", gone.file, gone.Parent, orAccept)
		findings = append(findings, f)
	}
	return findings, err
}
