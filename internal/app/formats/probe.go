package formats

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/rfc/probe"
)

// A ProbeResult is the result of evctl probe.
type ProbeResult struct {
	probe.Report
	Findings report.Report
}

// Probe returns the formats of evctl probe.
func Probe() Set[*ProbeResult] {
	set := newSet(output.Table[writer[*ProbeResult]]{{Name: "text", Write: probeText}, {Name: "json", Write: probeJSON}})
	set.findings = func(r *ProbeResult, style report.Style) (*report.Report, report.Style) { return &r.Findings, style }
	return set
}

// ProbePlan returns the formats of evctl probe --dry-run.
func ProbePlan() Set[probe.Plan] {
	return newSet(output.Table[writer[probe.Plan]]{
		{Name: "text", Write: planText},
		{Name: "json", Write: func(w io.Writer, plan probe.Plan, _ report.Style) error { return output.JSON(w, plan) }},
	})
}

func probeJSON(w io.Writer, r *ProbeResult, _ report.Style) error {
	findings := []report.Identified{}
	for _, f := range r.Findings.Findings {
		findings = append(findings, report.Identify(f))
	}
	return output.JSON(w, struct {
		Version int    `json:"version"`
		Tool    string `json:"tool"`
		probe.Report
		Findings []report.Identified `json:"findings"`
	}{1, r.Findings.Tool, r.Report, findings})
}

// probeText writes a table of the tests of each operation, and then each failure with its exchanges.
// With style.Quiet it writes the findings alone.
func probeText(w io.Writer, r *ProbeResult, style report.Style) error {
	var b bytes.Buffer
	counts := map[probe.Outcome]int{}
	for i, result := range r.Results {
		counts[result.Outcome]++
		if !style.Quiet {
			probeRow(&b, r.Results, i)
		}
	}
	if !style.Quiet {
		b.WriteString("\n")
	}
	for _, f := range r.Findings.Findings {
		if f.Severity < evctl.Error && !style.Quiet && (!style.Verbose || len(f.Related) == 0) {
			continue // the table has said it all
		}
		if err := report.Text(&b, &report.Report{Findings: []evctl.Finding{f}}, report.Style{Color: style.Color, Links: style.Links, Quiet: true}); err != nil {
			return err
		}
		for _, related := range f.Related {
			for line := range strings.SplitSeq(related.Message, "\n") {
				escape.Linef(&b, "    %s", line)
			}
			b.WriteString("\n")
		}
	}
	if !style.Quiet {
		fmt.Fprintf(&b, "%d passed, %d failed, %d inconclusive, %d skipped\n", counts[probe.Pass], counts[probe.Fail], counts[probe.Inconclusive], counts[probe.Skipped])
	}
	_, err := b.WriteTo(w)
	return err
}

func probeRow(w io.Writer, results []probe.Result, i int) {
	r := results[i]
	note := r.Reason
	if i == 0 || results[i-1].Operation != r.Operation {
		escape.Linef(w, "%s", r.Operation)
	} else if note != "" && results[i-1].Reason == note {
		note = "as above"
	}
	if r.Counted != "" {
		note += " [counted by " + string(r.Counted) + "]"
	}
	tests := append(probe.Tests(), probe.ConsumerTests()...)
	name := tests[slices.IndexFunc(tests, func(t probe.Test) bool { return t.ID == r.Test })].Name
	escape.Linef(w, "  %-5s  %-*s  %-12s  %s", r.Test, testNameWidth(), name, r.Outcome, strings.TrimSpace(note))
}

func testNameWidth() int {
	return len(slices.MaxFunc(probe.Tests(), func(a, b probe.Test) int { return cmp.Compare(len(a.Name), len(b.Name)) }).Name)
}

// Transcript writes an exchange as curl -v does. Each line starts with a marker.
func Transcript(e probe.Exchange) string {
	var lines []string
	add := func(marker string, texts ...string) {
		for _, text := range texts {
			for line := range strings.Lines(text) {
				lines = append(lines, marker+" "+strings.TrimRight(line, "\r\n"))
			}
		}
	}
	add(">", slices.Concat([]string{e.Method + " " + e.URL}, e.RequestHeader, []string{e.RequestBody})...)
	if e.Status != 0 {
		add("<", slices.Concat([]string{fmt.Sprint(e.Status)}, e.ResponseHeader, []string{e.ResponseBody})...)
	}
	add("*", e.Error)
	return strings.Join(lines, "\n")
}

func planText(w io.Writer, plan probe.Plan, _ report.Style) error {
	var b bytes.Buffer
	for i, step := range plan.Steps {
		if i == 0 || plan.Steps[i-1].Operation != step.Operation {
			escape.Linef(&b, "%s", step.Operation)
			for _, line := range slices.Concat(step.Requests, slices.Collect(strings.Lines(step.Body))) {
				escape.Linef(&b, "  > %s", strings.TrimRight(line, "\r\n"))
			}
		}
		escape.Linef(&b, "  %-5s  %-*s  %3d  %s", step.ID, testNameWidth(), step.Name, step.MaxEffects, cmp.Or(step.NotRun, step.Sends))
	}
	fmt.Fprintf(&b, "\nThe numbers are the most effects on a broken service. The budget is %d. Nothing was sent.\n", plan.Budget)
	_, err := b.WriteTo(w)
	return err
}
