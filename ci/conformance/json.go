package conformance

import (
	"io"

	"github.com/evctl/evctl/internal/output"
)

// JSON writes the report as it is.
func JSON(w io.Writer, r *Report, _ Style) error { return output.JSON(w, r) }
