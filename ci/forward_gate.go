package ci

import (
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry/dir"
)

// The gate's short names for package sources.

type remote = sources.Remote

func layoutOf(cfg *config.Config) dir.Layout { return sources.Layout(cfg) }

func openRemote(c config.Registry, locals ...*dir.Registry) (remote, error) {
	return public(sources.OpenRemote(c, locals...))
}

func hosts(c config.Registry) string { return sources.Host(c) }

func reached(err error) error { return sources.WithOfflineHint(publicError(err)) }
