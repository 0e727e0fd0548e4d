package conformance

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/words"
)

// These limits keep the overview on one screen.
const (
	maxServices = 3 // with a line for each requirement
	maxFailures = 4 // lines under one clause
)

// textOverview writes the requirements, the failures and the next step.
func textOverview(b *strings.Builder, r *Report, style Style) {
	services := standings(r)
	if len(services) == 0 {
		return
	}
	if len(services) > maxServices {
		fmt.Fprintf(b, "%-27s  %s\n", "service", "requirements 1 to 7; evctl rfc SERVICE explains them")
	}
	for _, s := range services {
		if len(services) > maxServices {
			fmt.Fprintf(b, "%-27s  %s\n", escape.Line(s.Name), s.numbersByState())
		} else {
			textStanding(b, s, s.shortRows())
		}
	}
	b.WriteString("\n")
	for _, c := range r.Clauses {
		textFailures(b, c, style)
	}
	if ids := unproven(r); len(ids) > 0 {
		fmt.Fprintf(b, "%s: no evidence yet from a test of the running service\n", strings.Join(ids, ", "))
	}
	if name, step := nextStep(services); step.Clause != "" {
		fmt.Fprintf(b, "Next step for %s: %s (evctl explain %s)\n", escape.Line(name), escape.Line(step.Next), step.Clause)
	}
	b.WriteString("evctl rfc -v lists every clause and operation, and --explain-missing what to add for each.\n")
}

// shortRows returns the seven requirements, without the advice that follows each cause.
func (s standing) shortRows() []row {
	rows := s.Rows()[:len(s.Requirements)]
	for i := range rows {
		rows[i].Next, _, _ = strings.Cut(rows[i].Next, "; ")
	}
	return rows
}

// numbersByState words the requirements in one line, such as "fails: 1; holds: 2, 3".
func (s standing) numbersByState() string {
	numbers := map[standard.State][]string{}
	for i, r := range s.Requirements {
		numbers[r.State] = append(numbers[r.State], strconv.Itoa(i+1))
	}
	var parts []string
	for _, state := range []standard.State{standard.Fails, standard.NotKnown, standard.Holds, standard.NotApplicable} {
		if len(numbers[state]) > 0 {
			parts = append(parts, words.State(state)+": "+strings.Join(numbers[state], ", "))
		}
	}
	return strings.Join(parts, "; ")
}

// textFailures writes the first failures of a clause, the most severe first.
func textFailures(b *strings.Builder, c Clause, style Style) {
	failures := slices.DeleteFunc(shown(c.Verdicts, style), func(v verdict.Verdict) bool { return !isFailure(v) })
	if len(failures) == 0 {
		return
	}
	weight := func(v verdict.Verdict) int {
		if v.Outcome == verdict.Waived {
			return -1
		}
		return int(v.Severity)
	}
	slices.SortStableFunc(failures, func(a, b verdict.Verdict) int { return weight(b) - weight(a) })
	textHeading(b, c)
	for _, v := range failures[:min(len(failures), maxFailures)] {
		textVerdict(b, v, style)
	}
	if more := len(failures) - maxFailures; more > 0 {
		fmt.Fprintf(b, "  and %d more\n", more)
	}
}

// isFailure includes an inconclusive verdict that fails the run, as under --strict.
func isFailure(v verdict.Verdict) bool {
	return v.Severity == evctl.Error || slices.Contains([]verdict.Outcome{verdict.Fail, verdict.Waived, verdict.Warn}, v.Outcome)
}

// unproven returns the required clauses that lack a current pass of their test.
func unproven(r *Report) (ids []string) {
	for _, required := range requirement.All() {
		for _, id := range required.Rules {
			if slices.ContainsFunc(r.Clauses, func(c Clause) bool { return c.ID == id && c.Outcome == verdict.NotProven }) {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// nextStep returns the worst status that no exception covers, and its service.
func nextStep(services []standing) (name string, worst requirement.Status) {
	for _, s := range services {
		for _, r := range s.Rows() {
			if !r.Waived && r.Rank() < worst.Rank() {
				name, worst = s.Name, r.Status
			}
		}
	}
	return name, worst
}
