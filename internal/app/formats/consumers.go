package formats

import (
	"io"

	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/output"
)

// Consumers returns the formats of evctl consumers. Tool is the name and version
// that finding formats show.
func Consumers(tool string) Set[*consumers.Table] {
	set := newSet(output.Table[writer[*consumers.Table]]{
		{Name: "text", Write: consumersText},
		{Name: "json", Write: func(w io.Writer, t *consumers.Table, _ report.Style) error { return consumers.JSON(w, t) }},
		{Name: "markdown", Write: func(w io.Writer, t *consumers.Table, _ report.Style) error { return consumers.Markdown(w, t) }},
	})
	set.findings = func(t *consumers.Table, style report.Style) (*report.Report, report.Style) {
		r := t.Report(tool)
		r.Families = []report.Family{{Name: "compat", State: report.LookedAt, Counts: map[string]int{"consumers": len(t.Rows)}}}
		if t.Proposed == "" {
			r.Families = []report.Family{{Name: "compat", State: report.NotLookedAt, Note: "no schema was proposed with --file"}}
		}
		return &r, style
	}
	return set
}

// consumersText writes the table, followed by the findings.
func consumersText(w io.Writer, t *consumers.Table, style report.Style) error {
	if err := consumers.Text(w, t); err != nil || len(t.Findings) == 0 {
		return err
	}
	if _, err := io.WriteString(w, "\n"); err != nil {
		return err
	}
	r := t.Report("")
	style.Details, style.Quiet = !style.Quiet, true
	return report.Text(w, &r, style)
}
