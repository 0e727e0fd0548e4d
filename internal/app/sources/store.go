package sources

import (
	"context"
	"errors"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/registry/dir"
)

// A Listable is a source that can list its subjects.
type Listable interface {
	evctl.Source
	evctl.Lister
}

// A Store holds the schemas that event payloads are validated against. Without a
// local registry all fields but Close are nil.
type Store struct {
	Local *Catalog
	// Source is Local. With a remote registry it also resolves schema ids on demand.
	Source Listable
	// Prefetching is Source with the ids fetched as each subject is loaded. It is nil
	// without a remote registry.
	Prefetching Listable
	Close       func() error

	topics topicRegistry
}

// OpenStore opens the configured registries. The caller must call Close.
func OpenStore(ctx context.Context, cfg *config.Config) (*Store, error) {
	return OpenStoreOn(ctx, cfg, "")
}

// OpenStoreOn is [OpenStore] with the versions that a merge into the git ref base gives: all
// edits of a file since the merge-base are one version. An empty base means HEAD.
func OpenStoreOn(ctx context.Context, cfg *config.Config, base string) (*Store, error) {
	if len(cfg.Upstream) == 0 && !HasLocal(ctx, cfg) {
		return &Store{Close: func() error { return nil }}, nil
	}
	local, close, err := OpenCatalog(ctx, cfg, base)
	if err != nil {
		return nil, err
	}
	remote, err := OpenRemote(cfg.Registry, local.Registry)
	if err != nil {
		return nil, errors.Join(err, close())
	}
	store := &Store{Local: local, Source: local, Close: close}
	if remote != nil {
		if store.topics, err = openTopics(cfg); err != nil {
			return nil, errors.Join(err, close())
		}
		resolver := idResolver{local, remote, store.topics, Host(cfg.Registry)}
		store.Source, store.Prefetching = resolver, idPrefetcher{resolver}
	}
	return store, nil
}

// RemoteOnly returns the remote registry as the source of a configuration without local
// schemas, or nil if there is none.
func RemoteOnly(cfg *config.Config) (evctl.Source, error) {
	remote, err := OpenRemote(cfg.Registry)
	if remote == nil || err != nil {
		return nil, err
	}
	empty, err := dir.Open(nil, dir.Layout{})
	return remoteSource{idResolver{Catalog: &Catalog{Registry: empty}, remote: remote, host: Host(cfg.Registry)}}, err
}

// A remoteSource is an idResolver without local schemas.
type remoteSource struct{ idResolver }

// Subjects lists the remote registry's subjects, among which an event type may find its own.
func (s remoteSource) Subjects(ctx context.Context) ([]string, error) {
	subjects, err := s.remote.Subjects(ctx)
	return subjects, WithOfflineHint(err)
}

// LocalVersions returns every local version, with its ids where a remote registry has it.
func (s *Store) LocalVersions(ctx context.Context) (all []*evctl.Schema, err error) {
	subjects := s.Local.Subjects()
	s.Local.ReadHistories(ctx, subjects)
	for _, subject := range subjects {
		versions, err := s.Local.Versions(ctx, subject)
		if len(versions) > 0 && s.Prefetching != nil {
			versions, err = s.Prefetching.Versions(ctx, subject)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, versions...)
	}
	return all, nil
}

// Reopen returns the function that envelope.Validator.RefreshEvery calls to read the
// registry again. The configuration must have a local registry.
func Reopen(cfg *config.Config) func(context.Context) (evctl.Source, error) {
	return func(ctx context.Context) (evctl.Source, error) {
		store, err := OpenStore(ctx, cfg)
		if err != nil {
			return nil, err
		}
		if store.Prefetching != nil {
			return closingSource{store.Prefetching, store.Close}, nil
		}
		return closingSource{store.Source, store.Close}, nil
	}
}

// A closingSource is an io.Closer, which a refresh closes after loading.
type closingSource struct {
	Listable
	close func() error
}

func (s closingSource) Close() error { return s.close() }
