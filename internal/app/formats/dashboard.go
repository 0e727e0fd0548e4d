package formats

import (
	"io"
	"path/filepath"
	"strings"

	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/output"
)

// Dashboard returns the formats of evctl report.
func Dashboard() Set[*dashboard.Dashboard] {
	return Set[*dashboard.Dashboard]{
		own: dashboard.Formats(),
		write: func(w io.Writer, format string, d *dashboard.Dashboard, _ report.Style) error {
			write, _ := dashboard.Lookup(format)
			return write(w, d)
		},
	}
}

// ParseDashboard reads the values of --format and the file of --output. Without
// values, the file's extension selects the format.
func ParseDashboard(values []string, file string) ([]output.Target, error) {
	if len(values) == 0 {
		values = []string{dashboardFormat(file)}
	}
	return output.Parse(values, Dashboard().Names(), file)
}

func dashboardFormat(file string) string {
	switch strings.ToLower(filepath.Ext(file)) {
	case ".json":
		return "json"
	case ".csv":
		return "csv"
	case ".md", ".markdown":
		return "markdown"
	case ".prom", ".txt", ".om":
		return "openmetrics"
	}
	return "html"
}
