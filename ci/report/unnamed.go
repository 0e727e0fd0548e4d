package report

import (
	"slices"

	"github.com/evctl/evctl"
)

// byType makes one problem of the messages of a Go type whose event nothing names, since one directive
// decides them all. Each call keeps its finding, so an exception or a baseline covers that call only.
func byType(all []problem) (problems []problem) {
	type unnamed struct {
		change
		goType, remedy string
	}
	first := map[unnamed]int{}
	for _, p := range all {
		key := unnamed{changeOf(p.Finding), p.UnnamedType, p.Remedy}
		key.at = evctl.Position{}
		i, known := first[key]
		if !known || p.UnnamedType == "" || p.Waived() {
			first[key] = len(problems)
			problems = append(problems, p)
			continue
		}
		other := evctl.Related{Position: p.Position, Message: "another message of " + p.UnnamedType}
		problems[i].Related = append(slices.Clip(problems[i].Related), other)
		problems[i].repeats = append(problems[i].repeats, p.Finding)
	}
	return problems
}
