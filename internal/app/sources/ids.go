package sources

import (
	"context"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/dir"
)

// An idResolver is the local registry plus the ids and GUIDs that a remote registry
// assigned to its schemas. Versions are matched by content, since their numbers
// may differ between the two.
type idResolver struct {
	*dir.Registry
	remote Remote
	host   string
}

// Called returns the schemas that a wire header identifies; envelope.NewChecker looks
// for this method. A schema that exists only remotely gets the host as its registry
// name, because a local schema may have the same version number.
func (r idResolver) Called(ctx context.Context, header wire.Name) (schemas []*evctl.Schema, err error) {
	remotes, err := r.remote.byHeader(ctx, header)
	if err != nil {
		return nil, WithOfflineHint(err)
	}
	for _, remote := range remotes {
		locals, err := r.Versions(ctx, remote.Subject)
		if err != nil {
			return nil, err
		}
		before := len(schemas)
		for _, local := range locals {
			if registry.Same(local, remote) {
				schemas = append(schemas, local)
			}
		}
		if len(schemas) == before {
			remote.Registry = r.host
			schemas = append(schemas, remote)
		}
	}
	return schemas, nil
}

// An idPrefetcher is an idResolver that fetches the ids when a subject is loaded.
type idPrefetcher struct{ idResolver }

// Versions returns the local versions. Those that the remote registry has too are
// copies with its ids.
func (p idPrefetcher) Versions(ctx context.Context, subject string) ([]*evctl.Schema, error) {
	locals, err := p.idResolver.Versions(ctx, subject)
	if err != nil {
		return nil, err
	}
	remotes, err := p.remote.Versions(ctx, subject)
	if IsUnknownFormat(err) {
		return locals, nil
	}
	if err != nil {
		return nil, fmt.Errorf("fetch the schema ids of %s: %w", subject, WithOfflineHint(err))
	}
	for i, local := range locals {
		if remote := matchContent(local, remotes); remote != nil {
			withIDs := *local
			withIDs.ID, withIDs.GUID, withIDs.GlueID = remote.ID, remote.GUID, remote.GlueID
			locals[i] = &withIDs
		}
	}
	return locals, nil
}

// matchContent returns the remote version with the content of local, or nil. Among
// several, the one with the same version number wins.
func matchContent(local *evctl.Schema, remotes []*evctl.Schema) (found *evctl.Schema) {
	for _, remote := range remotes {
		if registry.Same(local, remote) && (found == nil || remote.Version == local.Version) {
			found = remote
		}
	}
	return found
}
