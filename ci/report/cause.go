package report

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text/alike"
)

// byCause makes one problem of a fault that many operations of a service have. Each operation
// keeps its finding, so an exception or a baseline covers no operation that is added later.
func byCause(all []problem) (problems []problem) {
	type cause struct {
		change
		service, text, outcome, due string
	}
	for _, group := range alike.Group(all, func(p problem) (cause, bool) {
		c := changeOf(p.Finding)
		c.at, c.path = evctl.Position{}, ""
		return cause{c, p.Subject, p.Cause, p.Outcome, p.Due}, p.Cause != ""
	}) {
		for _, other := range group[1:] {
			group[0].repeats = append(group[0].repeats, other.Finding)
		}
		problems = append(problems, group[0])
	}
	return problems
}

// causeMessage is the message of a problem that byCause made.
func (p problem) causeMessage() string {
	message := fmt.Sprintf("%s (in %d operations)", p.Cause, len(p.repeats)+1)
	if p.Outcome == "inconclusive" {
		message = "inconclusive: " + message
	}
	if p.Due != "" {
		message += "; becomes an error after " + p.Due
	}
	return message
}

// operations lists the operations of a problem that byCause made, or returns "".
func (p problem) operations(verbose bool) string {
	if p.Cause == "" || len(p.repeats) == 0 {
		return ""
	}
	return alike.Names(p.findings(), func(f evctl.Finding) string { return f.Path }, verbose)
}
