// Package services checks service contracts against the RFC, with the same inputs for evctl
// check, evctl rfc and the dashboard. Call [Check].
package services

import (
	"context"
	"io/fs"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/schema/discover"
)

// Check judges the services below the root of fsys, with o as [Complete] fills it.
func Check(ctx context.Context, cfg *config.Config, fsys fs.FS, registry *sources.Catalog, o contracts.Options) (contracts.Result, error) {
	if err := Complete(ctx, cfg, fsys, registry, &o); err != nil {
		return contracts.Result{}, err
	}
	result, err := contracts.Check(ctx, fsys, o)
	if err != nil {
		return result, err
	}
	return result, noteUncheckedKeys(fsys, result.Services)
}

// Complete adds to o what the configuration and the registry say. The caller sets what belongs
// to its run: the time, the selection, exceptions and the results of other families. The
// registry is nil if none is configured.
func Complete(ctx context.Context, cfg *config.Config, fsys fs.FS, registry *sources.Catalog, o *contracts.Options) error {
	o.Validate = sampleValidator(ctx, cfg, registry, fsys)
	if registry != nil {
		types := registry.Types()
		o.Source, o.Field = types.Source(registry), fields(cfg.Semantics.Evctl())
		o.Upstream = registry.Upstream
		o.Mode = func(event string) evctl.Mode {
			subject := types.Subject(event)
			return decide.NewQuestion(cfg, subject, registry.Settings(subject)).Mode
		}
	}
	return configure(o, cfg, fsys)
}

// Verify looks at the contracts alone, and returns their number and their faults.
func Verify(ctx context.Context, cfg *config.Config, fsys fs.FS) (int, []evctl.Finding, error) {
	var o contracts.Options
	if err := configure(&o, cfg, fsys); err != nil {
		return 0, nil, err
	}
	return contracts.Verify(ctx, fsys, o)
}

// Files lists the contracts of the repository's own services.
func Files(cfg *config.Config, fsys fs.FS) ([]string, error) {
	return contracts.Files(fsys, cfg.Contracts, decide.GuessesContracts(cfg), cfg.Consumers...)
}

func configure(o *contracts.Options, cfg *config.Config, fsys fs.FS) (err error) {
	o.Root, o.Globs, o.Guess, o.Others = cfg.Root, cfg.Contracts, decide.GuessesContracts(cfg), cfg.Consumers
	o.Waivers.ServiceOf = OfCode(cfg, fsys)
	o.Topics, o.Replay, o.Quarantine, o.Regions = cfg.Org.Topics, cfg.Org.Replay, cfg.Org.Quarantine, cfg.Org.Regions
	if o.Judged, err = glob(fsys, cfg.Envelope.Events); err != nil {
		return err
	}
	if o.ReplayRequests, err = glob(fsys, cfg.Org.ReplayRequests); err != nil {
		return err
	}
	if cfg.Org.Adopted != "" {
		o.Adopted, err = time.Parse(time.DateOnly, cfg.Org.Adopted)
	}
	return err
}

// sampleValidator returns a function that checks one file of events, with the configured severities.
func sampleValidator(ctx context.Context, cfg *config.Config, registry *sources.Catalog, fsys fs.FS) func(string) ([]evctl.Finding, error) {
	return func(file string) ([]evctl.Finding, error) {
		result, err := validate.Samples(ctx, cfg, registry, fsys, []string{file})
		for i, f := range result.Findings {
			result.Findings[i].Severity = cfg.Severity(f.Rule, f.Severity)
		}
		return result.Findings, err
	}
}

// glob fails if the fixed part of a pattern leads out of the repository, where [discover.Glob] finds nothing.
func glob(fsys fs.FS, patterns []string) ([]string, error) {
	for _, pattern := range patterns {
		if _, err := fs.Stat(fsys, pattern); confined.Refused(err) {
			return nil, err
		}
	}
	return discover.Glob(fsys, patterns)
}
