// Package formats defines the output formats of each type of result.
//
// A [Set] gives a command its flag help, shell completion, parser and writer. A
// set whose result has findings offers every format of package report in
// addition to its own.
package formats

import (
	"bytes"
	"io"
	"slices"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/wrap"
)

// A Set is the formats of a result of type T.
type Set[T any] struct {
	// own names the formats that write handles. They take precedence over
	// finding formats of the same name.
	own   []string
	write func(w io.Writer, format string, result T, style report.Style) error
	// findings returns the input of the finding formats. It is nil if T has no
	// findings.
	findings func(result T, style report.Style) (*report.Report, report.Style)
}

// Findings returns the formats of a result that consists of findings only.
func Findings() Set[*report.Report] {
	return Set[*report.Report]{
		findings: func(r *report.Report, style report.Style) (*report.Report, report.Style) { return r, style },
	}
}

// Names lists the formats in the order that help shows them.
func (s Set[T]) Names() []string {
	names := slices.Clone(s.own)
	for _, name := range report.Formats() {
		if s.findings != nil && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// Parse reads the values of --format. The default is text on standard output.
func (s Set[T]) Parse(values []string) ([]output.Target, error) {
	if len(values) == 0 {
		values = []string{"text"}
	}
	return output.Parse(values, s.Names(), "")
}

// Write writes the result to targets that were parsed for this set. Relative
// files are relative to dir. Style describes stdout; files get no terminal
// escapes, and only text on stdout is wrapped.
// GitHub annotations also append to the summary of the workflow step.
func (s Set[T]) Write(stdout io.Writer, dir string, targets []output.Target, result T, style report.Style) error {
	var buffered bytes.Buffer
	err := output.Write(&buffered, dir, targets, func(w io.Writer, t output.Target) error {
		style := style
		if t.File != "" {
			style.Color, style.Links, style.Details = false, false, style.Verbose
		} else if t.Format == "text" {
			text := &wrap.Writer{To: w, Width: wrap.Width(stdout)}
			defer text.Flush() // into memory, which cannot fail
			w = text
		}
		if slices.Contains(s.own, t.Format) {
			return s.write(w, t.Format, result, style)
		}
		write, _ := report.Lookup(t.Format)
		r, style := s.findings(result, style)
		return write(w, forCodeScanning(t.Format, r), style)
	})
	if err == nil && hasFormat(targets, output.Annotations) {
		err = appendStepSummary(s.findings(result, style))
	}
	if err != nil {
		return err
	}
	_, err = buffered.WriteTo(wrap.Raw(stdout))
	return err
}

type writer[T any] func(w io.Writer, result T, style report.Style) error

// newSet returns a set whose own formats are those of table.
func newSet[T any](table output.Table[writer[T]]) Set[T] {
	return Set[T]{own: table.Names(), write: func(w io.Writer, format string, result T, style report.Style) error {
		write, _ := table.Lookup(format)
		return write(w, result, style)
	}}
}
