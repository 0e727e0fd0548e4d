package ci

import (
	"context"
	"io/fs"
	"slices"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/registry/dir"
)

// events checks the configured sample files: all of them if a schema changed, and
// otherwise the changed ones.
func (r *run) events(ctx context.Context, s *sides, schemasChanged bool) ([]evctl.Finding, error) {
	globs := r.config.Envelope.Events
	if len(globs) == 0 {
		r.ledger.skipped("envelope", report.NotConfigured, "")
		return nil, nil
	}
	files, err := samples(s.files, globs)
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		r.ledger.skipped("envelope", report.NotLookedAt, "no file matches envelope.events")
		return nil, nil
	}
	if !s.all && !schemasChanged {
		files = slices.DeleteFunc(files, func(file string) bool { return !r.scope.changed[file] })
	}
	if len(files) == 0 {
		r.ledger.skipped("envelope", report.NotLookedAt, "no sample and no schema changed")
		return nil, nil
	}
	result, err := validate.Samples(ctx, r.config, s.current, s.files, files)
	if err != nil {
		return nil, err
	}
	for what, n := range result.Counts {
		r.ledger.saw("envelope", what, n)
	}
	r.notes = append(r.notes, result.Notes...)
	return result.Findings, nil
}

// sampleValidator returns a function that checks one file of events, with the configured severities.
func sampleValidator(ctx context.Context, cfg *config.Config, registry *dir.Registry, fsys fs.FS) func(string) ([]evctl.Finding, error) {
	return func(file string) ([]evctl.Finding, error) {
		result, err := validate.Samples(ctx, cfg, registry, fsys, []string{file})
		for i, f := range result.Findings {
			result.Findings[i].Severity = cfg.Severity(f.Rule, f.Severity)
		}
		return result.Findings, err
	}
}

// samples lists the files that the globs match, sorted, each once.
func samples(fsys fs.FS, globs []string) ([]string, error) {
	var files []string
	for _, glob := range globs {
		found, err := doublestar.Glob(fsys, glob, doublestar.WithFilesOnly())
		if err != nil {
			return nil, err
		}
		files = append(files, found...)
	}
	slices.Sort(files)
	return slices.Compact(files), nil
}
