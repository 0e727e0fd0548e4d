package validate

import (
	"context"
	"errors"
	"io/fs"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/sources"
)

// A SampleResult is the outcome of [Samples].
type SampleResult struct {
	Findings []evctl.Finding
	Counts   map[string]int
	Notes    []string
}

// Samples checks NDJSON files for the gate. Findings have their default severity:
// the gate applies the configured ones to all families at once. None is omitted, since
// only the gate knows which ones count.
func Samples(ctx context.Context, cfg *config.Config, registry *sources.Catalog, fsys fs.FS, files []string) (SampleResult, error) {
	options := sources.EnvelopeOptions(cfg, registry)
	options.Rules = nil
	var source evctl.Source
	if registry != nil {
		source = registry
	}
	checker := envelope.NewChecker(source, options)
	var found []evctl.Finding
	var total envelope.Summary
	for _, file := range files {
		f, err := fsys.Open(file)
		if err != nil {
			return SampleResult{}, err
		}
		sum, err := checker.ReadStream(ctx, file, f, func(f evctl.Finding) { found = append(found, f) })
		if err := errors.Join(err, f.Close()); err != nil {
			return SampleResult{}, err
		}
		total.Add(sum)
	}
	return SampleResult{found, counts(total), limitNotes(total, 0)}, nil
}
