package ci

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/text"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// pythonRemedies returns a line for each remedy of the old undecided calls in Python, which a report only counts.
// Lint reads no installed package, so one missing entry of lint.sinks may hide every dual write of a service.
func pythonRemedies(found []evctl.Finding) (lines []string) {
	var first []evctl.Finding
	calls := map[string]int{} // by remedy
	for _, f := range found {
		isOld := f.Severity == evctl.Info || f.Baseline != nil
		if f.Rule == lintrules.Undecided.ID && isOld && f.Exception == nil && change.IsPython(f.Position.File) {
			if calls[f.Remedy]++; calls[f.Remedy] == 1 {
				first = append(first, f)
			}
		}
	}
	for _, f := range first {
		lines = append(lines, fmt.Sprintf("%s, first at %s: %s", text.Count(calls[f.Remedy], "undecided call", "undecided calls"), f.Position, f.Remedy))
	}
	return lines
}
