package lint

import (
	"context"

	"github.com/evctl/evctl/lint/internal/python"
)

// runPython analyses the files of Options.Python.
func runPython(ctx context.Context, o Options) (Result, error) {
	found, err := python.Run(ctx, o.Python, python.Options{Skips: o.Skips, Excludes: o.Excludes, Sinks: o.Sinks, Confidence: o.Confidence, Cache: o.openCache().disk})
	r := Result{
		Findings: found.Findings, Safe: found.Safe, Directives: found.Directives,
		Analysed: found.Analysed, Unanalysed: found.Unanalysed, Sinks: map[string]string{},
	}
	for match := range found.UsedSinks {
		r.Sinks[match] = ""
	}
	return r, err
}
