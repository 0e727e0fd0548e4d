package input

import (
	"cmp"

	"github.com/evctl/evctl/internal/hidden"
)

// Evidence is what a pass rests on. verdict.Verdict carries one; see package hidden.
type Evidence string

// The levels of evidence. A pass without one is declared.
const (
	Declared Evidence = "declared" // in a contract, or in a text that nothing runs
	Read     Evidence = "read"     // from what runs: code, SQL, configuration
	Proven   Evidence = "proven"   // against the running service
)

// Set records the level on a verdict:
//
//	rfcinput.Read.Set(sheet.Pass(at, "the table has a unique key"))
func (e Evidence) Set(verdict hidden.Holder[Evidence]) { *hidden.Of(verdict) = e }

// EvidenceOf returns the level of a verdict.
func EvidenceOf(verdict hidden.Holder[Evidence]) Evidence {
	return cmp.Or(*hidden.Of(verdict), Declared)
}
