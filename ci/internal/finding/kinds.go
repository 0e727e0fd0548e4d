// Package finding classifies findings.
package finding

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	exceptionrules "github.com/evctl/evctl/contracts/exceptions/rules"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	lintrules "github.com/evctl/evctl/lint/rules"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// Family returns the family of a finding's rule.
func Family(f evctl.Finding) string { return evctl.Rule{ID: f.Rule}.Family() }

// IsLoosening reports whether a finding says that the change lets more pass than the base branch does.
func IsLoosening(f evctl.Finding) bool {
	loosensMode := f.Rule == registryrules.ModeDrift.ID && f.Key != "registry"
	return loosensMode || f.Rule == exceptionrules.GuardLoosened.ID || f.Rule == contractrules.Weakened.ID
}

// BlocksAnalysis reports whether a finding says that the analysis could not see what may
// matter anywhere.
func BlocksAnalysis(f evctl.Finding) bool {
	return f.Rule == lintrules.Incomplete.ID && f.Severity == evctl.Error
}

// BlockedFamily returns the family that a finding keeps from checking its file, or "".
func BlockedFamily(f evctl.Finding) string {
	switch {
	case f.Rule == contractrules.Invalid.ID:
		return "contract"
	case strings.HasPrefix(f.Rule, "parse/"), f.Rule == registryrules.RefUnresolved.ID, f.Rule == registryrules.RefOutsideRoot.ID,
		f.Rule == registryrules.UnreadableFile.ID, f.Rule == registryrules.MixedFormats.ID:
		return "compat"
	}
	return ""
}

// BrokenVersions returns the published versions that a finding is about.
func BrokenVersions(f evctl.Finding) []int {
	if f.Old != nil {
		return append(slices.Clip(f.Breaks), f.Old.Version)
	}
	return f.Breaks
}

// Filter returns a copy of the findings that meet a condition.
func Filter(found []evctl.Finding, meets func(evctl.Finding) bool) (kept []evctl.Finding) {
	for _, f := range found {
		if meets(f) {
			kept = append(kept, f)
		}
	}
	return kept
}

// Fails reports whether one of the findings fails a check.
func Fails(found []evctl.Finding, failOn config.FailOn) bool {
	return slices.ContainsFunc(found, func(f evctl.Finding) bool { return !f.Waived() && failOn.Fails(f.Severity) })
}
