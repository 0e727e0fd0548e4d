package check

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/policy"
)

// A Scope says what a check looks at.
type Scope struct {
	Parts     Part
	Rules     Selection // whose findings are wanted
	Requested Selection // by the user, which decides the RFC's views of other families

	All bool // every subject, module and service, changed or not
	New bool // the findings that the base branch has will be hidden

	Subjects []string         // with All, only these subjects; nil means every one
	Versions map[string][]int // by subject, the only versions to compare with; nil means all

	// Unreleased includes all merged edits of released versions that no release has yet.
	Unreleased bool
	// AfterMerge also compares the newest version with an edited one, as a check will after the merge.
	AfterMerge bool
	// Tolerant compares a schema in spite of its faults, or else the last one that loads.
	Tolerant bool

	// Code is an earlier analysis. Services use it unless the check makes its own.
	Code Code
	// Folders hold the proved faults that are read from a check of everything. Their proofs go first, with a larger budget.
	Folders []string
	// FixedModules limits the analysis to lint, and to the modules that Code has read.
	FixedModules bool
	// Breaks returns compat's findings for an RFC rule, if Rules leaves compat out.
	Breaks func() ([]evctl.Finding, error)
	// MovedInputs holds the new paths of files that contracts name; see contracts.Options.Moved.
	MovedInputs map[string]string
}

// A Part is a kind of input.
type Part uint

// The parts.
const (
	Schemas Part = 1 << iota // subjects, and sample events
	GoCode
	OtherCode // sources that lint does not read
	Services
	Consumers // their declarations, which must fit the producers
	Coverage  // files and subjects that nothing has checked
	Paths     // the configuration's paths and patterns, which must match something

	Everything = Schemas | GoCode | OtherCode | Services | Consumers | Coverage | Paths
)

// Has reports whether the scope includes a part.
func (s Scope) Has(part Part) bool { return s.Parts&part != 0 }

// ReachesSchemas reports whether a check in this scope could look at a subject.
func (s Scope) ReachesSchemas(c *change.Change, p *policy.Policy) bool {
	if !s.Has(Schemas) {
		return false
	}
	return s.All || p.ConfigChanged || p.UpdatesUpstream(c) || c.TouchesSchemas()
}
