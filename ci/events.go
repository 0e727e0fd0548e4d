package ci

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/internal/schema/discover"
)

// events checks the configured sample files: all of them if a schema changed, and
// otherwise the changed ones.
func (r *run) events(ctx context.Context, s *sides, schemasChanged bool) ([]evctl.Finding, error) {
	globs := r.config.Envelope.Events
	if len(globs) == 0 {
		r.ledger.skipped("envelope", report.NotConfigured, "")
		return nil, nil
	}
	files, err := discover.Glob(s.files, globs)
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
