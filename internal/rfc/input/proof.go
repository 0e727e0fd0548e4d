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
	// Outdated says why the file is not about the service's present source; empty if it is.
	Outdated string
}

// ProbeEvidence holds the keys of a contract's probe block that name its evidence.
// Duration is service.Duration, which this package cannot import.
type ProbeEvidence[Duration any] struct {
	Evidence string   `yaml:"evidence"` // a file
	MaxAge   Duration `yaml:"maxAge"`
}

// ProbeCounter holds the key of a probe's case that counts effects in the database.
type ProbeCounter struct {
	CountSQL string `yaml:"countSql"`
}
