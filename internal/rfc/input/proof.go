package input

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/rfc/evidence"
)

// A Proof is an evidence file that a contract names, as it was read.
type Proof struct {
	File    *evidence.File   // nil if it is missing or broken
	Broken  bool             // the service has a fault that says why
	Results []evctl.Position // of each of File.Results
	// Observed holds the texts of File.Observed by their sources, each at the lines that it has in the file.
	Observed map[string]string
	// Outdated says why the file is not about the service as it is now; empty if it is.
	Outdated string
}
