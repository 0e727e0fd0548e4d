package envelope

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
)

// sourceFailed is the key of a finding whose cause is a failure of the source of schemas.
const sourceFailed = "source"

// Temporary reports whether the record was not checked because the source failed to return a
// schema. The record may be valid, so a consumer should try again instead of dropping it.
func (e *InvalidError) Temporary() bool {
	return slices.ContainsFunc(e.Findings(), func(f evctl.Finding) bool {
		return f.Rule == rules.PayloadUnchecked.ID && f.Key == sourceFailed
	})
}
