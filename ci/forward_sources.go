package ci

import (
	"context"
	"errors"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/registry/dir"
)

// OpenRegistry opens the configured registry in the work tree. Files that are edited
// in place also have the versions in HEAD's history. The caller must call close.
//
// Deprecated: Use [dir.Open], or run `evctl registry get` for versions in the history.
func OpenRegistry(ctx context.Context, cfg *config.Config) (r *dir.Registry, close func() error, err error) {
	r, close, err = sources.OpenLocal(ctx, cfg)
	return r, close, publicError(err)
}

// Freeze records in evctl.lock the versions, up to HEAD, of the files that are edited
// in place, and returns their number.
//
// Deprecated: Run `evctl registry freeze`.
func Freeze(ctx context.Context, cfg *config.Config) (n int, err error) {
	return public(sources.Freeze(ctx, cfg))
}

// Layout returns the schema locations that the configuration lists.
//
// Deprecated: Build a [dir.Layout].
func Layout(cfg *config.Config) dir.Layout { return sources.Layout(cfg) }

// Resolve loads a schema and its references. The name is one of:
//
//	order.json              a file, relative to workDir
//	HEAD~2:order.json       a file at a git revision
//	events/order.paid@3     a version in the local registry; the latest without @N
//	events:order.paid@3     a version in the configured remote registry
//
// An invalid or unknown name is a [*UsageError].
//
// Deprecated: Run `evctl registry get`, or use package registry.
func Resolve(ctx context.Context, cfg *config.Config, workDir, name string) (*evctl.Schema, error) {
	return public(sources.Resolve(ctx, cfg, workDir, name))
}

// publicError turns a usage error of internal/app into a [*UsageError] with the same
// message and hint. Every error from internal/app must pass through it before an
// exported function returns it.
func publicError(err error) error {
	var internal *usage.Error
	if !errors.As(err, &internal) {
		return err
	}
	if err == error(internal) {
		return (*UsageError)(internal)
	}
	return &UsageError{Err: err, Hint: internal.Hint}
}

// public applies publicError to the results of a call.
func public[T any](value T, err error) (T, error) { return value, publicError(err) }
