package codefacts

import (
	"slices"

	"github.com/evctl/evctl"
)

// noFormerID stands among the FormerIDs of a finding that release 0.6 did not report.
const noFormerID = "unreported"

// Extended marks a finding that release 0.6 did not report for the same code. If the base branch has
// such a finding, the finding fails no check, and an existing baseline may record it.
func Extended(f evctl.Finding) evctl.Finding {
	f.FormerIDs = append(slices.Clip(f.FormerIDs), noFormerID)
	return f
}

// IsExtended reports whether [Extended] has marked a finding.
func IsExtended(f evctl.Finding) bool { return slices.Contains(f.FormerIDs, noFormerID) }
