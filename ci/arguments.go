package ci

import (
	"context"
	"errors"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// resolved returns the options with Config and Now set.
func (o Options) resolved() (_ Options, err error) {
	if o.Now.IsZero() {
		o.Now = time.Now()
	}
	o.Config, err = load(o)
	return o, err
}

// load returns the configuration, its rules resolved. It may lead to nothing:
// then the old side decides whether that is a mistake or a change.
func load(o Options) (*config.Config, error) {
	cfg := o.Config
	if cfg == nil {
		var err error
		if cfg, err = config.Load(o.Dir, o.ConfigFile); err != nil && !errors.Is(err, config.ErrNothing) {
			return nil, err
		}
	}
	return cfg, cfg.ResolveRules(Rules())
}

func (o Options) openChange(ctx context.Context) (*change.Change, error) {
	sides := change.Options{Against: o.Against, Staged: o.Staged, All: o.All, Offline: o.Staged || o.Offline, Layout: sources.Layout(o.Config)}
	sides.HasRemote, sides.Upstream = o.Config.Registry.Remote(), o.Config.Upstream
	return change.Open(ctx, o.Config.Root, sides)
}

func (o Options) policy() policy.Options {
	return policy.Options{Now: o.Now, All: o.All, Approvers: o.Approvers, Calendar: o.Calendar, Offline: o.Staged || o.Offline}
}

func (o Options) scope(parts check.Part) (check.Scope, error) {
	selected, err := check.Select(o.Only, o.Skip)
	return check.Scope{Parts: parts, Rules: selected, Requested: selected, All: o.All, Unreleased: o.All, New: o.New}, err
}

func (o Options) tools() check.Tools {
	return check.Tools{
		Decider:          compat.New().Remember(o.Cache, o.Build),
		Compiler:         &protobuf.Compiler{},
		Cache:            o.Cache,
		Progress:         o.Progress,
		Now:              o.Now,
		WorkDir:          o.Dir,
		Offline:          o.Staged || o.Offline,
		PartialConsumers: o.PartialConsumers,
		WholeEvents:      o.WholeEvents,
		Evidence:         *hidden.Of(&o),
	}
}
