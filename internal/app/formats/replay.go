package formats

import (
	"io"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/replay"
	"github.com/evctl/evctl/internal/output"
)

// Replay returns the formats of evctl replay.
func Replay() Set[replay.Result] {
	return newSet(output.Table[writer[replay.Result]]{
		{Name: "text", Write: func(w io.Writer, r replay.Result, _ report.Style) error { r.Text(w); return nil }},
		{Name: "json", Write: func(w io.Writer, r replay.Result, _ report.Style) error { return output.JSON(w, r) }},
	})
}
