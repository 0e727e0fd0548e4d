package decide

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/text/suggest"
	"github.com/evctl/evctl/registry/dir"
)

// NamesSubject reports whether an argument is a subject with all its versions, and
// not a file or a single version.
func NamesSubject(workDir, name string) bool {
	return !sources.NamesFile(workDir, name) && !strings.Contains(name, "@")
}

// Proposal asks whether a schema, named as for [sources.Resolve], may be the next
// version of a subject. REGISTRY:SUBJECT uses only the remote registry's versions.
// A schema that is a version already is compared with the versions before it.
func Proposal(ctx context.Context, cfg *config.Config, workDir, name, proposed string) (Question, error) {
	if cfg == nil {
		return Question{}, usage.Errorf(sources.ConfigureHint, "%s: no registry is configured", name)
	}
	subject, versions, remote, settings, err := versionsOf(ctx, cfg, name)
	if err != nil {
		return Question{}, err
	}
	schema, err := sources.Resolve(ctx, cfg, workDir, proposed)
	if err != nil {
		return Question{}, err
	}
	next := *schema
	if next.Subject != subject || next.Version == 0 || strings.Contains(name, ":") {
		versions = withoutDraft(versions, next.File)
		next.Subject, next.Version = subject, 1
		for _, v := range versions {
			next.Version = max(next.Version, v.Version+1)
		}
	}
	next.Message = cmp.Or(settings.Message, next.Message)
	q := NewQuestion(cfg, subject, settings)
	q.New, q.History = &next, true
	q.Old = slices.DeleteFunc(Schemas(versions), func(v *evctl.Schema) bool { return v.Version >= next.Version })
	q.JoinRemote(ctx, remote)
	return q, nil
}

// withoutDraft drops the unpublished state that a proposed file replaces: its own, or an edit in place.
func withoutDraft(versions []dir.State, proposed string) []dir.State {
	last := len(versions) - 1
	hasDraft := last > 0 && versions[last].Commit == "" && versions[0].Commit != ""
	if hasDraft && slices.Contains([]string{proposed, versions[last-1].File}, versions[last].File) {
		return versions[:last]
	}
	return versions
}

// versionsOf loads a subject from the work tree and the remote registry. A subject
// without versions is a usage error.
func versionsOf(ctx context.Context, cfg *config.Config, name string) (subject string, versions []dir.State, remote []*evctl.Schema, settings dir.Settings, err error) {
	local, close, err := openLocal(ctx, cfg)
	if err != nil {
		return "", nil, nil, settings, err
	}
	defer func() { err = errors.Join(err, close()) }()
	client, err := sources.OpenRemote(cfg.Registry, local)
	if err != nil {
		return "", nil, nil, settings, err
	}
	subject = strings.TrimPrefix(name, cfg.Registry.Name+"/")
	if prefix, rest, onlyRemote := strings.Cut(name, ":"); onlyRemote {
		subject = rest
		_, err = sources.ResolveRemote(ctx, cfg, prefix, evctl.SchemaRef{Subject: rest})
	} else {
		versions, err = local.States(ctx, subject)
	}
	if err == nil && client != nil {
		remote, err = client.Versions(ctx, subject)
	}
	if err != nil {
		return "", nil, nil, settings, err
	}
	if len(versions) == 0 {
		for _, v := range remote {
			versions = append(versions, dir.State{Schema: v})
		}
		remote = nil
	}
	if len(versions) == 0 {
		err = usage.Wrap(fmt.Errorf("no subject %q%s", subject, suggest.Hint(subject, local.Subjects())), "evctl registry ls lists subjects")
	}
	return subject, versions, remote, local.Settings(subject), err
}

// openLocal opens the work tree's registry, which is optional beside a remote one.
// As in the gate, the commits of a branch publish nothing.
func openLocal(ctx context.Context, cfg *config.Config) (*dir.Registry, func() error, error) {
	if sources.HasLocal(ctx, cfg) || !cfg.Registry.Remote() {
		return sources.OpenLocalOn(ctx, cfg, branchPoint(ctx, cfg))
	}
	empty, err := dir.Open(confined.Dir(cfg.Root), dir.Layout{})
	return empty, func() error { return nil }, err
}

// Pair asks whether one schema may follow another, both named as for
// [sources.Resolve]. If either belongs to a subject, that subject's settings apply.
// cfg may be nil.
func Pair(ctx context.Context, cfg *config.Config, workDir, oldName, newName string) (Question, error) {
	var pair [2]*evctl.Schema
	for i, name := range []string{oldName, newName} {
		schema, err := sources.Resolve(ctx, cfg, workDir, name)
		if err != nil {
			return Question{}, err
		}
		pair[i] = new(*schema)
		pair[i].Retired = false // a version that is named is compared
	}
	subject, settings := pair[1].Subject, dir.Settings{}
	if cfg == nil {
		cfg = config.Default()
	} else if local, err := dir.Open(sources.WorkTree(ctx, cfg), sources.Layout(cfg)); err == nil {
		isSettled := false
		for _, s := range pair {
			name := s.Subject
			if owner, _ := local.SubjectOf(s.File); owner != name && s.Version == 0 {
				name = subjectOfMessage(ctx, local, s)
			}
			if name != "" && !(isSettled && local.Unconfigured(name)) {
				subject, settings, isSettled = name, local.Settings(name), !local.Unconfigured(name)
			}
		}
	}
	q := NewQuestion(cfg, subject, settings)
	q.Old, q.New = pair[:1], pair[1]
	q.New.Message = cmp.Or(q.New.Message, settings.Message)
	return q, nil
}

// Subject returns the subject of the first schema that is a registered version, or "".
func Subject(change evctl.Change) string {
	for _, s := range append(slices.Clone(change.Old), change.New) {
		if s.Version > 0 {
			return s.Subject
		}
	}
	return ""
}
