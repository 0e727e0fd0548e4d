package formats

import (
	"io"
	"io/fs"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
)

// A DiffResult is the result of evctl diff.
type DiffResult struct {
	Changelog *report.Changelog
	Findings  []evctl.Finding
	Old, New  *evctl.Schema
	Branch    *report.Report // replaces the findings and the schemas, if a branch was compared
}

// Diff returns the formats of evctl diff.
func Diff() Set[DiffResult] {
	return Set[DiffResult]{
		own: report.Changelogs(),
		write: func(w io.Writer, format string, d DiffResult, style report.Style) error {
			return report.WriteChangelog(w, d.Changelog, format, style)
		},
		findings: func(d DiffResult, style report.Style) (*report.Report, report.Style) {
			if d.Branch != nil {
				return d.Branch, style
			}
			compat := report.Family{Name: "compat", State: report.LookedAt, Counts: map[string]int{"schemas": 2}}
			r := report.New(d.Changelog.Tool, report.Against{Kind: "file", Name: d.Changelog.Old}, []report.Family{compat}, d.Findings)
			style.Source, style.Old = sourceOf(d.New, d.Old), sourceOf(d.Old)
			return &r, style
		},
	}
}

// sourceOf returns a reader of the schemas' text as it was compared, which can
// differ from the work tree.
func sourceOf(schemas ...*evctl.Schema) func(file string) ([]byte, error) {
	return func(file string) ([]byte, error) {
		for _, s := range schemas {
			if text, ok := s.Source(file); ok {
				return text, nil
			}
		}
		return nil, fs.ErrNotExist
	}
}
