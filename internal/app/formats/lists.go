package formats

import (
	"io"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/subjects"
	"github.com/evctl/evctl/internal/app/waivers"
	"github.com/evctl/evctl/internal/output"
)

// Subjects returns the formats of evctl registry ls.
func Subjects() Set[[]subjects.Subject] { return textAndJSON(subjects.WriteText, subjects.WriteJSON) }

// Exceptions returns the formats of evctl exceptions ls.
func Exceptions() Set[waivers.Listing] { return textAndJSON(waivers.WriteText, waivers.WriteJSON) }

func textAndJSON[T any](text, json func(io.Writer, T) error) Set[T] {
	return newSet(output.Table[writer[T]]{
		{Name: "text", Write: func(w io.Writer, list T, _ report.Style) error { return text(w, list) }},
		{Name: "json", Write: func(w io.Writer, list T, _ report.Style) error { return json(w, list) }},
	})
}
