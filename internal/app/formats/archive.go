package formats

import (
	"io"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/archive"
	"github.com/evctl/evctl/internal/output"
)

// Archive returns the formats of evctl archive.
func Archive() Set[*archive.Result] {
	return newSet(output.Table[writer[*archive.Result]]{
		{Name: "text", Write: func(w io.Writer, r *archive.Result, style report.Style) error {
			r.Text(w, style.Quiet, style.Verbose)
			return nil
		}},
		{Name: "json", Write: func(w io.Writer, r *archive.Result, _ report.Style) error { return output.JSON(w, r) }},
	})
}
