package validate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/registry/confluent"
	"github.com/evctl/evctl/registry/dir"
)

// servedSchemas are the schemas of the validation server, with their options.
type servedSchemas struct {
	options envelope.Options
	source  evctl.Source                                // stays open until close, for the fetch of unknown ids
	withIDs evctl.Source                                // source with the ids of the remote registry; nil if that adds nothing
	reopen  func(context.Context) (evctl.Source, error) // nil if a refresh reads source again
	close   func() error
}

// openSchemas opens the bundle, or else the local registry, or else the remote one.
func (s Service) openSchemas(ctx context.Context, cfg *config.Config) (*servedSchemas, error) {
	if s.Bundle != "" {
		return s.bundledSchemas(cfg)
	}
	if s.FetchTimeout > 0 && !cfg.Registry.Remote() {
		return nil, usage.Errorf("set registry.url or registry.glue in evctl.yaml, and omit --offline", "--fetch-timeout requires a remote registry")
	}
	if err := resolveRules(cfg); err != nil {
		return nil, err
	}
	remote, err := sources.OpenRemote(cfg.Registry)
	if err != nil {
		return nil, err
	}
	for _, note := range sources.ShadowedLayouts(cfg) {
		s.Failed(errors.New(note))
	}
	store, err := sources.OpenStore(ctx, cfg)
	if sources.LacksGit(err) {
		return s.schemasWithoutGit(ctx, cfg)
	}
	if err != nil {
		return nil, err
	}
	schemas := &servedSchemas{options: sources.EnvelopeOptions(cfg, store.Local), close: store.Close}
	switch {
	case remote != nil && (store.Local == nil || len(store.Local.Subjects()) == 0):
		schemas.source = remote
		return schemas, nil
	case store.Source != nil:
		schemas.source = store.Source
		schemas.reopen = sources.Reopen(cfg)
	default:
		return nil, usage.Wrap(errors.New("no registry is configured: payloads cannot be validated"), sources.ConfigureHint+"; or use --bundle FILE")
	}
	if store.Prefetching != nil {
		schemas.withIDs = &failFastSource{Listable: s.prefetching(cfg, store), remote: remote}
		schemas.reopen = func(ctx context.Context) (evctl.Source, error) {
			store, err := sources.OpenStore(ctx, cfg)
			if err != nil {
				return nil, err
			}
			return s.prefetching(cfg, store), nil
		}
	}
	return schemas, nil
}

// schemasWithoutGit serves a configuration whose files have no history, as in a container. A remote
// registry then has the versions, and the files only give the names and settings of subjects.
func (s Service) schemasWithoutGit(ctx context.Context, cfg *config.Config) (*servedSchemas, error) {
	open := func(ctx context.Context) (*sources.Catalog, error) {
		own, err := dir.Open(sources.WorkTree(ctx, cfg), sources.Layout(cfg))
		if err != nil {
			return nil, err
		}
		return sources.NewCatalog(ctx, cfg, own, sources.WorkTree(ctx, cfg), nil)
	}
	files, err := open(ctx)
	if err != nil {
		return nil, usage.Wrap(err, "evctl config verify")
	}
	schemas := &servedSchemas{options: sources.EnvelopeOptions(cfg, files), close: func() error { return nil }}
	if cfg.Registry.Remote() {
		schemas.source, err = sources.OpenRemote(cfg.Registry, files.Registry)
		return schemas, err
	}
	if len(files.Subjects()) == 0 {
		return nil, usage.Errorf("use --bundle FILE or --registry ADDRESS", "%s has none of the configured schema files", cfg.Root)
	}
	s.Failed(errors.New("warning: without git, a file that is edited in place is version 1; use --bundle FILE for all versions"))
	schemas.source = files
	schemas.reopen = func(ctx context.Context) (evctl.Source, error) { return open(ctx) }
	return schemas, nil
}

// A prefetchingSource returns local schemas, and the remote registry's ids for some subjects.
type prefetchingSource struct {
	sources.Listable
	store    *sources.Store
	subjects []string // empty: all
}

// prefetching leaves the ids of the subjects that no topic names to the fetch on demand, if there is one.
func (s Service) prefetching(cfg *config.Config, store *sources.Store) prefetchingSource {
	source := prefetchingSource{Listable: store.Source, store: store}
	if s.FetchTimeout <= 0 || s.RequireAll {
		return source
	}
	types := store.Local.Types()
	for _, topic := range cfg.Envelope.Topics {
		for _, name := range sources.TopicSubjects(topic) {
			source.subjects = append(source.subjects, types.Subject(name))
		}
	}
	return source
}

func (s prefetchingSource) Versions(ctx context.Context, subject string) ([]*evctl.Schema, error) {
	if len(s.subjects) == 0 || slices.Contains(s.subjects, subject) {
		return s.store.Prefetching.Versions(ctx, subject)
	}
	return s.Listable.Versions(ctx, subject)
}

// Close is called by the refresh that has opened the source.
func (s prefetchingSource) Close() error { return s.store.Close() }

// A failFastSource fails all further subjects once the remote registry is down, so that
// the start-up does not wait for each subject in turn. It serves one sequential load.
type failFastSource struct {
	sources.Listable
	remote sources.Remote
	outage error
}

func (s *failFastSource) Versions(ctx context.Context, subject string) ([]*evctl.Schema, error) {
	if s.outage != nil {
		return nil, s.outage
	}
	versions, err := s.Listable.Versions(ctx, subject)
	if err != nil {
		_, s.outage = s.remote.RemoteSubjects(ctx)
	}
	return versions, err
}

func (s Service) bundledSchemas(cfg *config.Config) (*servedSchemas, error) {
	first, err := openBundleFile(s.Bundle)
	if err != nil {
		return nil, usage.Wrap(err, "evctl bundle writes a bundle")
	}
	join := func(files *envelope.Files) *envelope.Files { return files }
	if s.ignoresIDs {
		mock, _ := confluent.Open(confluent.Config{URLs: []string{"mock://"}}) // the address is valid
		join = func(files *envelope.Files) *envelope.Files { return files.WithRegistry(mock) }
	} else if cfg != nil && cfg.Registry.Remote() {
		address := cfg.Registry
		address.Name = cmp.Or(first.Options().Registry, bundlefile.DefaultRegistry)
		remote, err := sources.OpenRemote(address)
		if err != nil {
			return nil, err
		}
		join = func(files *envelope.Files) *envelope.Files { return files.WithRegistry(remote) }
	}
	reopen := func(context.Context) (evctl.Source, error) {
		files, err := openBundleFile(s.Bundle)
		if err != nil {
			return nil, err
		}
		if !reflect.DeepEqual(files.Options(), first.Options()) {
			s.Failed(fmt.Errorf("%s has new settings, and a refresh loads only schemas: restart the server", s.Bundle))
		}
		return join(files), nil
	}
	return &servedSchemas{options: first.Options(), source: join(first), reopen: reopen, close: func() error { return nil }}, nil
}

func openBundleFile(name string) (*envelope.Files, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	files, err := envelope.FromBundle(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return files, nil
}
