package ci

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
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

var errNestedConfig = errors.New("the nearest configuration is invalid")

// A project holds the schemas and contracts of one configuration.
type project struct {
	checker *payloads.Checker
	owners  func() (func(file string) []*service.Contract, error)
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
func (r *run) projects(ctx context.Context, s *sides) func(file string) (project, error) {
	opened := map[string]project{}
	return func(file string) (project, error) {
		name, files := r.configOf(s, file)
		p, ok := opened[name]
		if ok {
			return p, nil
		}
		cfg, err := r.projectConfig(name, files)
		if err != nil {
			return p, err
		}
		registry, err := r.numbered(ctx, s, cfg)
		if err != nil {
			return p, err
		}
		p.checker = payloads.New(registry, cfg.Semantics.Evctl())
		p.owners = sync.OnceValues(func() (func(string) []*service.Contract, error) { return contractsByCode(cfg, s.files) })
		opened[name] = p
		return p, nil
	}
}

// configOf returns the nearest configuration above a file and the side that holds it; "" stands for the
// run's own. A file of the base branch keeps the configuration that it has there.
func (r *run) configOf(s *sides, file string) (name string, side fs.FS) {
	if side = s.files; exists(r.scope.ancestor, file) {
		side = r.scope.ancestor
	}
	for folder := path.Dir(file); folder != path.Dir(folder) && !strings.HasPrefix(r.config.File, folder+"/"); folder = path.Dir(folder) {
		for _, name := range discover.ConfigNames() {
			if name = path.Join(folder, name); exists(side, name) {
				return name, side
			}
		}
	}
	return "", nil
}

// projectConfig reads the configuration that configOf names.
func (r *run) projectConfig(name string, side fs.FS) (*config.Config, error) {
	if name == "" {
		return r.config, nil
	}
	cfg, err := config.Parse(name, discover.Read(side, name))
	if err == nil {
		cfg.Root, err = r.config.Root, cfg.Fill(side)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNestedConfig, err)
	}
	return cfg, nil
}

// numbered returns the schemas of a side, with the versions that files edited in place have in git.
func (r *run) numbered(ctx context.Context, s *sides, cfg *config.Config) (*dir.Registry, error) {
	files, layout, before := r.scope.unignored, layoutOf(cfg), layoutOf(cfg)
	if cfg == r.config {
		if s.git != nil {
			return s.current, nil
		}
		before = r.publishedLayout()
	}
	if s.old {
		files, layout = s.files, before
	}
	registry, err := dir.Open(files, layout)
	if err != nil {
		return nil, &UsageError{err, "evctl config verify"}
	}
	if r.scope.repo == nil || !slices.ContainsFunc(registry.Subjects(), registry.InPlace) {
		return registry, nil
	}
	published, err := dir.Published(ctx, r.scope.repo, r.scope.tip, before)
	if err == nil {
		published.Follow(registry, r.scope.moves())
		registry.Continue(published)
	}
	return registry, err
}
