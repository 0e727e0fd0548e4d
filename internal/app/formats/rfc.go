package formats

import (
	"io"

	"github.com/evctl/evctl/ci/conformance"
	"github.com/evctl/evctl/ci/report"
)

// An RFCResult is the result of evctl rfc.
type RFCResult struct {
	Clauses        conformance.Report
	Findings       report.Report
	ExplainMissing bool
}

// RFC returns the formats of evctl rfc.
func RFC() Set[*RFCResult] {
	return Set[*RFCResult]{
		own: conformance.Formats(),
		write: func(w io.Writer, format string, r *RFCResult, style report.Style) error {
			write, _ := conformance.Lookup(format)
			return write(w, &r.Clauses, conformance.Style{Verbose: style.Verbose, Quiet: style.Quiet, Missing: r.ExplainMissing, Path: style.Path})
		},
		findings: func(r *RFCResult, style report.Style) (*report.Report, report.Style) { return &r.Findings, style },
	}
}
