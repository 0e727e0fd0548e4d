package conformance

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/words"
)

// Markdown writes what needs attention, the standing of each service, and the clauses.
func Markdown(w io.Writer, r *Report, style Style) error {
	var b strings.Builder
	fmt.Fprintf(&b, "### Conformance: %s\n\n", summary(r))
	for _, f := range r.Faults {
		fmt.Fprintf(&b, "- **%s** %s, %s\n", f.Severity, escape.Markdown(f.Message), escape.Markdown(place(f.Position, style)))
	}
	for _, c := range r.Clauses {
		for _, v := range shown(c.Verdicts, style) {
			if needsAttention(v.Outcome) {
				fmt.Fprintf(&b, "- **%s** [%s](%s) %s: %s, %s\n", outcome(v), c.ID, report.RuleURL(c.Rule),
					escape.Markdown(about(v)), escape.Markdown(said(v)), escape.Markdown(place(v.Position, style)))
			}
		}
	}
	for _, s := range standings(r) {
		fmt.Fprintf(&b, "\n#### %s: %s\n\n| requirement or operation | state | next step |\n|---|---|---|\n", escape.Markdown(s.Name), state(s.Status))
		for _, row := range shownRows(s, style) {
			fmt.Fprintf(&b, "| %s | %s | %s |\n", escape.Markdown(row.Name), state(row.Status), escape.Markdown(next(row.Status)))
		}
	}
	b.WriteString("\n<details><summary>all clauses</summary>\n\n| requirement | clause | level | title | outcome |\n|---|---|---|---|---|\n")
	for _, s := range sections(r) {
		for _, c := range s.Clauses {
			fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", s.Title, c.ID, c.Level, c.Title, clauseOutcome(c))
		}
	}
	b.WriteString("\n</details>\n")
	_, err := io.WriteString(w, b.String())
	return err
}

// clauseOutcome names the outcome of a clause, with the weakest basis of a pass.
func clauseOutcome(c Clause) string {
	for _, weakest := range []verdict.Basis{verdict.Declared, verdict.Read, verdict.Proven} {
		for _, v := range c.Verdicts {
			if v.Outcome == c.Outcome && v.Basis == weakest {
				v.Analyzer = slices.ContainsFunc(c.Verdicts, func(other verdict.Verdict) bool { return other.Analyzer })
				return outcome(v)
			}
		}
	}
	return words.State(c.Outcome)
}
