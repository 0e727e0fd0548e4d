package sources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/schema/sameschema"
)

// An idResolver is the local registry plus the ids and GUIDs that a remote registry
// assigned to its schemas. Versions are matched by content, since their numbers
// may differ between the two.
type idResolver struct {
	*Catalog
	remote Remote
	topics topicRegistry
	host   string
}

// Called returns the schemas that a wire header identifies; envelope.NewChecker looks
// for this method. A schema that exists only remotely gets the host as its registry
// name if a local schema has the same version number.
func (r idResolver) Called(ctx context.Context, header wire.Name) (schemas []*evctl.Schema, err error) {
	remotes, err := r.remote.byHeader(ctx, header)
	if err != nil {
		return nil, WithOfflineHint(err)
	}
	for _, remote := range remotes {
		locals, err := r.Catalog.Versions(ctx, remote.Subject)
		if err != nil {
			return nil, err
		}
		before := len(schemas)
		for _, local := range locals {
			if sameschema.Same(ctx, local, remote) {
				schemas = append(schemas, withRuleSet(local, remote))
			}
		}
		if !slices.ContainsFunc(locals, func(s *evctl.Schema) bool { return s.Version == remote.Version }) {
			schemas = append(schemas, remote) // what Get returns for this number
		} else if len(schemas) == before {
			remote.Registry = r.host
			schemas = append(schemas, remote)
		}
	}
	ofTopics, err := r.calledInTopics(ctx, header)
	for _, local := range ofTopics {
		if !slices.ContainsFunc(schemas, func(s *evctl.Schema) bool { return s.SchemaRef == local.SchemaRef }) {
			schemas = append(schemas, local)
		}
	}
	return schemas, err
}

// calledInTopics returns the versions of a topic's subject that a serializer has registered
// under the topic's name, with the header's id.
func (r idResolver) calledInTopics(ctx context.Context, header wire.Name) (schemas []*evctl.Schema, _ error) {
	registered, err := r.topics.byHeader(ctx, header)
	if err != nil {
		return nil, err
	}
	for _, remote := range registered {
		locals, err := r.Catalog.Versions(ctx, remote.Subject)
		if err != nil {
			return nil, err
		}
		for _, local := range locals {
			if sameschema.Same(ctx, local, remote) {
				schemas = append(schemas, withRuleSet(local, remote))
			} else if whole := sameschema.Completed(ctx, local, remote); whole != nil {
				whole.Registry = r.host // so that the local version keeps its name
				schemas = append(schemas, withRuleSet(whole, remote))
			}
		}
	}
	return schemas, nil
}

// Get returns a local version, or else the remote registry's.
func (r idResolver) Get(ctx context.Context, ref evctl.SchemaRef) (*evctl.Schema, error) {
	s, err := r.Catalog.Get(ctx, ref)
	if !errors.Is(err, evctl.ErrNotFound) {
		return s, err
	}
	s, err = r.remote.Get(ctx, ref)
	return s, WithOfflineHint(err)
}

// Versions returns the local versions, or the remote ones of a subject without any.
func (r idResolver) Versions(ctx context.Context, subject string) ([]*evctl.Schema, error) {
	versions, err := r.Catalog.Versions(ctx, subject)
	if err != nil || len(versions) > 0 {
		return versions, err
	}
	versions, err = r.remote.Versions(ctx, subject)
	return versions, WithOfflineHint(err)
}

// An idPrefetcher is an idResolver that fetches the ids when a subject is loaded.
type idPrefetcher struct{ idResolver }

// Versions returns the local versions. Those that the remote registry has too are
// copies with its ids. After them come the registry's other versions, deleted ones included,
// whose ids records may still carry; see [bundlefile.RemoteOnly].
func (p idPrefetcher) Versions(ctx context.Context, subject string) ([]*evctl.Schema, error) {
	locals, err := p.idResolver.Versions(ctx, subject)
	if err != nil {
		return nil, err
	}
	remotes, err := p.remote.Versions(ctx, subject)
	if IsUnknownFormat(err) {
		return locals, nil
	}
	var deleted []*evctl.Schema
	if err == nil {
		deleted, err = p.remote.DeletedAfter(ctx, subject, 0)
	}
	if err != nil {
		return nil, fmt.Errorf("fetch the schema ids of %s: %w", subject, WithOfflineHint(err))
	}
	matched := map[*evctl.Schema]bool{}
	for i, local := range locals {
		if remote := cmp.Or(matchContent(ctx, local, remotes), matchContent(ctx, local, deleted)); remote != nil {
			matched[remote] = true
			locals[i] = withIDs(local, remote)
		}
	}
	for _, remote := range slices.Concat(remotes, deleted) {
		if !matched[remote] {
			remote.Registry = bundlefile.RemoteOnly
			locals = append(locals, remote)
		}
	}
	return p.addTopicIDs(ctx, subject, locals)
}

// addTopicIDs adds the ids that a subject's versions have under the names of its topics.
// A schema holds one id, so each further id gets a copy that only this id finds.
func (p idPrefetcher) addTopicIDs(ctx context.Context, subject string, versions []*evctl.Schema) ([]*evctl.Schema, error) {
	registered, err := p.topics.versions(ctx, func(subjects []string) bool { return slices.Contains(subjects, subject) })
	if err != nil {
		return nil, err
	}
	for _, remote := range registered {
		if slices.ContainsFunc(versions, func(v *evctl.Schema) bool { return SameIDs(v, remote) }) {
			continue
		}
		var taken *evctl.Schema // the latest version with this content, if that has another id
		for i, v := range versions {
			switch {
			case v.Registry == bundlefile.RemoteOnly:
			case len(v.Opaque) > 0: // only the registry has its outside imports
				taken = cmp.Or(sameschema.Completed(ctx, v, remote), taken)
			case !sameschema.Same(ctx, v, remote):
			case HasID(v):
				taken = v
			default:
				versions[i] = withIDs(v, remote)
			}
		}
		if taken != nil {
			versions = appendRemoteOnly(versions, withIDs(taken, remote))
		}
	}
	return versions, nil
}

// appendRemoteOnly adds a version that only its id finds, under a number that is free among those.
func appendRemoteOnly(versions []*evctl.Schema, added *evctl.Schema) []*evctl.Schema {
	added.Registry = bundlefile.RemoteOnly
	for slices.ContainsFunc(versions, func(v *evctl.Schema) bool { return v.SchemaRef == added.SchemaRef }) {
		added.Version++
	}
	return append(versions, added)
}

// withIDs returns a copy of a local version with the ids of a remote one.
func withIDs(local, remote *evctl.Schema) *evctl.Schema {
	named := withRuleSet(local, remote)
	named.ID, named.GUID, named.GlueID = remote.ID, remote.GUID, remote.GlueID
	return named
}

// withRuleSet returns a copy of a local version that says whether the remote one has a rule set.
func withRuleSet(local, remote *evctl.Schema) *evctl.Schema {
	marked := *local
	marked.HasRuleSet = remote.HasRuleSet
	return &marked
}

// HasID reports whether a remote registry has given the version an id.
func HasID(v *evctl.Schema) bool { return v.ID != 0 || v.GlueID != "" }

// SameIDs reports whether two versions have the same ids in the remote registry.
func SameIDs(a, b *evctl.Schema) bool {
	return a.ID == b.ID && a.GUID == b.GUID && a.GlueID == b.GlueID
}

// matchContent returns the remote version with the content of local, or nil. Among
// several, the one with the same version number wins.
func matchContent(ctx context.Context, local *evctl.Schema, remotes []*evctl.Schema) (found *evctl.Schema) {
	for _, remote := range remotes {
		if sameschema.Same(ctx, local, remote) && (found == nil || remote.Version == local.Version) {
			found = remote
		}
	}
	return found
}
