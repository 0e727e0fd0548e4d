package formats

import (
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/ci/tally"
	"github.com/evctl/evctl/internal/output"
)

// A SummaryResult is what evctl validate --summary shows.
type SummaryResult struct {
	Tally  *tally.Tally
	Report *report.Report
	Inputs []string
}

// Summary returns the formats of evctl validate --summary.
func Summary() Set[SummaryResult] {
	return newSet(output.Table[writer[SummaryResult]]{
		{Name: "text", Write: func(w io.Writer, s SummaryResult, _ report.Style) error { return s.Tally.Table(w) }},
		{Name: "json", Write: func(w io.Writer, s SummaryResult, _ report.Style) error { return s.Tally.JSON(w) }},
		{Name: "html", Write: summaryHTML},
	})
}

func summaryHTML(w io.Writer, s SummaryResult, _ report.Style) error {
	r := s.Report
	return s.Tally.HTML(w, tally.Run{Tool: r.Tool, Inputs: s.Inputs, Notes: r.Notes, Unchecked: r.Families[0].Counts["unchecked"]})
}

// ParseSummary reads the values of --summary. A value that does not start with
// FORMAT= is a file, whose extension selects the format; the default is text.
// An empty value is ignored.
func ParseSummary(values []string) ([]output.Target, error) {
	names := Summary().Names()
	var explicit []string
	for _, value := range values {
		format, _, hasFile := strings.Cut(value, "=")
		extension := strings.ToLower(strings.TrimPrefix(filepath.Ext(value), "."))
		switch {
		case value == "":
		case hasFile && slices.Contains(names, format):
			explicit = append(explicit, value)
		case slices.Contains(names, extension):
			explicit = append(explicit, extension+"="+value)
		default:
			explicit = append(explicit, "text="+value)
		}
	}
	return output.Parse(explicit, names, "")
}

// NewTally returns a tally that counts what the summary targets show, or nil if
// there are no targets. Only the HTML page needs counts over time.
func NewTally(targets []output.Target) *tally.Tally {
	if len(targets) == 0 {
		return nil
	}
	return &tally.Tally{Times: slices.ContainsFunc(targets, func(t output.Target) bool { return t.Format == "html" })}
}
