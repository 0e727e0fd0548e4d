package gocode

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

var errNestedConfig = errors.New("the nearest configuration is invalid")

// A project holds the schemas and contracts of one configuration.
type project struct {
	checker    *payloads.Checker
	hasSchemas bool
	owners     func() (func(file string) []*service.Contract, error)
}

// check compares a payload with the project's schemas and contracts.
func (p project) check(ctx context.Context, payload codefacts.Payload) (payloads.Result, error) {
	result := p.checker.Check(ctx, payload)
	if len(result.Reads) == 0 {
		return result, nil
	}
	owners, err := p.owners()
	result.CheckReads(owners(payload.Position.File))
	return result, err
}

// projects returns a function that opens the project of a Go file, each project once.
func (l linter) projects(ctx context.Context) func(file string) (project, error) {
	opened := map[string]project{}
	return func(file string) (project, error) {
		name, files := l.configOf(file)
		p, ok := opened[name]
		if ok {
			return p, nil
		}
		cfg, err := l.projectConfig(name, files)
		if err != nil {
			return p, err
		}
		own, err := l.numbered(ctx, cfg)
		if err != nil {
			return p, err
		}
		registry, err := l.Catalog(ctx, cfg, own)
		if err != nil {
			return p, err
		}
		p.checker = payloads.New(registry, cfg.Semantics.Evctl())
		p.checker.Types = registry.Types()
		p.hasSchemas = len(registry.Subjects()) > 0 || cfg.Registry.Remote()
		p.owners = sync.OnceValues(func() (func(string) []*service.Contract, error) { return contractsByCode(cfg, l.Change.Head.Files) })
		opened[name] = p
		return p, nil
	}
}

// configOf returns the nearest configuration above a file and the side that holds it; "" stands for the
// check's own. A file of the base branch keeps the configuration that it has there.
func (l linter) configOf(file string) (name string, side fs.FS) {
	side = l.Change.Head.Files
	if change.Exists(l.Change.Ancestor.Files, file) {
		side = l.Change.Ancestor.Files
	}
	for folder := path.Dir(file); folder != path.Dir(folder) && !strings.HasPrefix(l.Policy.Config.File, folder+"/"); folder = path.Dir(folder) {
		for _, name := range discover.ConfigNames() {
			name = path.Join(folder, name)
			if change.Exists(side, name) {
				return name, side
			}
		}
	}
	return "", nil
}

// projectConfig reads the configuration that configOf names.
func (l linter) projectConfig(name string, side fs.FS) (*config.Config, error) {
	if name == "" {
		return l.Policy.Config, nil
	}
	cfg, err := config.Parse(name, discover.Read(side, name))
	if err == nil {
		cfg.Root, err = l.Policy.Config.Root, cfg.Fill(side)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNestedConfig, err)
	}
	return cfg, nil
}

// numbered returns the schemas of a side, with the versions that files edited in place have in git.
func (l linter) numbered(ctx context.Context, cfg *config.Config) (*dir.Registry, error) {
	layout := sources.Layout(cfg)
	before := layout
	if cfg == l.Policy.Config {
		if l.Registries.Published != nil {
			return l.Registries.CheckedOut(), nil
		}
		layout, before = l.Registries.Layout, l.Policy.PublishedLayout()
	}
	registry, err := dir.Open(l.Change.Unignored, layout)
	if err != nil {
		return nil, usage.Wrap(err, "evctl config verify")
	}
	needsHistory := func(name string) bool { return registry.InPlace(name) || registry.Unconfigured(name) }
	if l.Change.Repo == nil || !slices.ContainsFunc(registry.Subjects(), needsHistory) && len(registry.Unmatched()) == 0 {
		return registry, nil
	}
	published, err := dir.Published(ctx, l.Change.Repo, l.Change.Base.Commit, before)
	if err == nil {
		sources.Link(registry, published, l.Change.Proposed().Moves)
	}
	return registry, err
}
