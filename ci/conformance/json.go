package conformance

import (
	"io"

	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/internal/output"
)

// JSON writes the report, with the seven requirements and the standing of each service.
func JSON(w io.Writer, r *Report, _ Style) error {
	return output.JSON(w, struct {
		*Report
		Requirements []requirement.Requirement `json:"requirements"`
		Services     []standing                `json:"services"`
	}{r, requirement.All(), standings(r)})
}
