package dashboard

import (
	_ "embed" // the JSON Schema
	"io"

	"github.com/evctl/evctl/internal/output"
)

// A Writer prints a dashboard in one format.
type Writer func(w io.Writer, d *Dashboard) error

func formats() output.Table[Writer] {
	return output.Table[Writer]{
		{Name: "html", Write: HTML},
		{Name: "json", Write: JSON},
		{Name: "markdown", Write: Markdown},
		{Name: "openmetrics", Write: OpenMetrics},
		{Name: "csv", Write: exceptionsCSV},
		{Name: "exceptions-json", Write: exceptionsJSON},
	}
}

// Formats lists the names that Lookup accepts, in the order that help shows them.
func Formats() []string { return formats().Names() }

// Lookup returns the writer of a format.
func Lookup(name string) (Writer, bool) { return formats().Lookup(name) }

// Schema is the JSON Schema of a dashboard's JSON form.
//
//go:embed dashboard.schema.json
var Schema string

// JSON writes the dashboard as one indented JSON document, which evctl report
// reads again.
func JSON(w io.Writer, d *Dashboard) error {
	services := append([]Service{}, d.Services...)
	for i, s := range services {
		services[i].Card = s.card()
	}
	return output.JSON(w, struct {
		*Dashboard
		Services []Service `json:"services"`
		Goals    []goal    `json:"goals"`
	}{d, services, d.goals()})
}
