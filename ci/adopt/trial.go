package adopt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/internal/text"
)

// TrialLines says in a few lines how the first check ended. Baseline is the name of that file.
func TrialLines(t ci.Trial, baseline string, dryRun bool) []string {
	var lines, errors []string
	for _, f := range t.Report.Findings {
		if f.Severity == evctl.Error && !f.Waived() {
			errors = append(errors, fmt.Sprintf("%s: error: %s [%s]", f.Position, f.Message, f.Rule))
		}
	}
	lines = shortened(errors, "errors")
	counts := []string{"no errors"}
	if len(errors) > 0 {
		counts[0] = text.Count(len(errors), "error", "errors") + " to fix or exclude"
	}
	if n := t.Report.Summary.Warning; n > 0 {
		counts = append(counts, text.Count(n, "warning", "warnings"))
	}
	if len(errors)+t.Report.Summary.Warning > 0 {
		counts[len(counts)-1] += "; evctl check --all -v explains each"
	}
	lines = append(lines, strings.Join(counts, ", "))
	if t.Known > 0 {
		verb := "recorded"
		if dryRun {
			verb = "would record"
		}
		lines = append(lines, fmt.Sprintf("%s %s of the base branch as known in %s", verb, text.Count(t.Known, "finding", "findings"), baseline))
	}
	if t.Commits > 0 {
		last := fmt.Sprintf("of the last %s, the check would have stopped %d", text.Count(t.Commits, "schema commit", "schema commits"), t.Stopped)
		if t.Stopped > 0 {
			last += "; evctl accept lets an intended break pass"
		}
		lines = append(lines, last)
	}
	return lines
}

// maxListed is how many lines a list may have, so that all of init's output fits one screen.
const maxListed = 4

// shortened replaces the end of a long list by a count.
func shortened(lines []string, what string) []string {
	if len(lines) <= maxListed {
		return lines
	}
	return append(slices.Clip(lines[:maxListed-1]), fmt.Sprintf("… and %d more %s", len(lines)-maxListed+1, what))
}
