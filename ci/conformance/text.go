package conformance

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/words"
)

// Text writes the seven requirements of each service, the failures and the next step. Verbose
// writes every clause and operation, and Quiet only the verdicts that need attention.
func Text(w io.Writer, r *Report, style Style) error {
	var b strings.Builder
	switch {
	case style.Quiet:
		textClauses(&b, r.Clauses, style)
	case !style.Verbose:
		textOverview(&b, r, style)
	default:
		for _, s := range sections(r) {
			fmt.Fprintf(&b, "%s\n", s.Title)
			textClauses(&b, s.Clauses, style)
			b.WriteString("\n")
		}
		for _, s := range standings(r) {
			textStanding(&b, s, s.Rows())
		}
	}
	for _, f := range r.Faults {
		fmt.Fprintf(&b, "%s: %s: %s [%s]\n", place(f.Position, style), f.Severity, escape.Line(f.Message), f.Rule)
	}
	if style.Missing {
		textMissing(&b, r, style)
	}
	if !style.Quiet {
		fmt.Fprintf(&b, "\n%s\n", summary(r))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func textClauses(b *strings.Builder, clauses []Clause, style Style) {
	for _, c := range clauses {
		if style.Quiet && !needsAttention(c.Outcome) {
			continue
		}
		textHeading(b, c)
		for _, v := range shown(c.Verdicts, style) {
			if !style.Quiet || needsAttention(v.Outcome) {
				textVerdict(b, v, style)
			}
		}
	}
}

func textHeading(b *strings.Builder, c Clause) {
	fmt.Fprintf(b, "%s  %-8s  %-15s  %s\n", c.ID, c.Level, words.State(c.Outcome), c.Title)
}

func textStanding(b *strings.Builder, s standing, rows []row) {
	fmt.Fprintf(b, "%s: %s\n", escape.Line(s.Name), state(s.Status))
	for _, row := range rows {
		line := fmt.Sprintf("  %-25s  %-15s  %s", escape.Line(row.Name), state(row.Status), escape.Line(next(row.Status)))
		fmt.Fprintln(b, strings.TrimRight(line, " "))
	}
}

func textVerdict(b *strings.Builder, v verdict.Verdict, style Style) {
	fmt.Fprintf(b, "  %-15s  %s: %s  %s\n", outcome(v), escape.Line(about(v)), escape.Line(said(v)), place(v.Position, style))
	if !style.Verbose {
		return
	}
	for _, e := range v.Evidence {
		fmt.Fprintf(b, "  %-15s  %s  %s\n", "  see", escape.Line(e.Message), place(e.Position, style))
	}
}

func place(p evctl.Position, style Style) string {
	if style.Path != nil && p.File != "" {
		p.File = style.Path(p.File)
	}
	return escape.Line(p.String())
}

// textMissing says what each clause lacks that could not be judged.
func textMissing(b *strings.Builder, r *Report, style Style) {
	type lack struct{ service, why, at string }
	var order []lack
	clauses := map[lack][]string{}
	for _, c := range r.Clauses {
		for _, v := range shown(c.Verdicts, style) {
			if !slices.Contains([]verdict.Outcome{verdict.Inconclusive, verdict.NotConfigured, verdict.NotProven, verdict.Error}, v.Outcome) {
				continue
			}
			l := lack{about(v), v.Message, place(v.Position, style)}
			if clauses[l] == nil {
				order = append(order, l)
			}
			clauses[l] = append(clauses[l], c.ID)
		}
	}
	if len(order) > 0 {
		b.WriteString("\nMissing inputs:\n")
	}
	for _, l := range order {
		fmt.Fprintf(b, "  %s: %s  %s\n    for %s\n", escape.Line(l.service), escape.Line(l.why), l.at, strings.Join(clauses[l], ", "))
	}
}

// summary counts verdicts, and the operations that comply.
func summary(r *Report) string {
	counts := map[string]int{}
	for o, n := range r.Counts {
		counts[words.State(o)] += n
	}
	var parts []string
	for _, o := range verdict.Outcomes() {
		if name := words.State(o); counts[name] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", counts[name], name))
			delete(counts, name)
		}
	}
	verdicts := cmp.Or(strings.Join(parts, ", "), "no verdict")
	services := fmt.Sprintf("%d services", len(r.Services))
	if len(r.Services) == 1 {
		services = "1 service"
	}
	operations := map[standard.State]int{}
	for _, s := range standings(r) {
		for _, o := range s.Operations {
			operations[o.State]++
		}
	}
	if len(operations) == 0 {
		return services + ": " + verdicts
	}
	return fmt.Sprintf("%s: %s; operations: %d complying, %d failing, %d with no evidence yet", services, verdicts,
		operations[standard.Holds], operations[standard.Fails], operations[standard.NotKnown])
}
