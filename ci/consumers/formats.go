package consumers

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/wrap"
)

// Text writes the table, and for each row what a proposed schema does. The
// findings are the caller's to write.
func Text(w io.Writer, t *Table) error {
	if len(t.Rows) == 0 {
		_, err := fmt.Fprintln(w, escape.Line(t.nobody()))
		return err
	}
	tabs := wrap.NewTable(w)
	head := strings.ToUpper(strings.Join(t.columns(), "\t"))
	if t.Proposed != "" {
		head += "\tWITH " + escape.Line(t.Proposed)
	}
	fmt.Fprintln(tabs, head)
	for _, row := range t.Rows {
		cells := t.cells(row)
		for i := range cells {
			cells[i] = escape.Line(cells[i])
		}
		fmt.Fprintln(tabs, strings.TrimRight(strings.Join(cells, "\t"), "\t"))
	}
	return tabs.Flush()
}

// Markdown writes the table, and below it the findings.
func Markdown(w io.Writer, t *Table) error {
	var b strings.Builder
	if len(t.Rows) == 0 {
		fmt.Fprintf(&b, "%s\n", escape.Markdown(t.nobody()))
	} else {
		columns := t.columns()
		if t.Proposed != "" {
			columns = append(columns, "with "+escape.Markdown(t.Proposed))
		}
		fmt.Fprintf(&b, "| %s |\n|%s\n", strings.Join(columns, " | "), strings.Repeat("---|", len(columns)))
	}
	for _, row := range t.Rows {
		cells := t.cells(row)
		for i := range cells {
			cells[i] = escape.Markdown(cells[i])
		}
		fmt.Fprintf(&b, "| %s |\n", strings.Join(cells, " | "))
	}
	if len(t.Findings) > 0 {
		b.WriteString("\n")
	}
	for _, f := range t.Findings {
		hits := "no declared consumer"
		if len(f.Consumers) > 0 {
			hits = strings.Join(f.Consumers, ", ")
		} else if f.Consumers == nil {
			hits = "unknown consumers"
		}
		fmt.Fprintf(&b, "- **%s** %s [`%s`](%s), %s; affects %s\n", f.Severity, escape.Markdown(f.Message), f.Rule, report.RuleURL(f.Rule),
			escape.Markdown(f.Position.String()), escape.Markdown(hits))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// JSON writes the table as it is. Such a file may stand under consumers in
// another repository's configuration.
func JSON(w io.Writer, t *Table) error { return output.JSON(w, t) }

func (t *Table) nobody() string {
	if t.Subject == "" {
		return "no contract declares a consumer"
	}
	return "no contract declares a consumer of " + t.Subject
}

func (t *Table) columns() []string {
	columns := []string{"consumer", "owner", "topic", "versions", "reads", "replays"}
	if t.Subject == "" {
		columns = append([]string{"subject"}, columns...)
	}
	return columns
}

func (t *Table) cells(row Row) []string {
	reads, replays := "everything", "no"
	if len(row.Reads) > 0 {
		reads = strings.Join(row.Reads, " ")
	}
	if row.Replays {
		replays = row.ReplayWindow
	}
	cells := []string{row.Service, row.Owner, row.Topic, cmp.Or(numbers(row.Versions), "all"), reads, replays}
	if t.Subject == "" {
		cells = append([]string{cmp.Or(row.Subject, "(whole topic)")}, cells...)
	}
	switch {
	case t.Proposed == "":
	case row.Findings == 0:
		cells = append(cells, string(row.Effect))
	default:
		cells = append(cells, fmt.Sprintf("%s (%d)", row.Effect, row.Findings))
	}
	return cells
}

func numbers(versions []int) string {
	texts := make([]string, len(versions))
	for i, v := range versions {
		texts[i] = strconv.Itoa(v)
	}
	return strings.Join(texts, " ")
}

// Report is what a proposed schema's findings look like to the writers of
// reports.
func (t *Table) Report(tool string) report.Report {
	var findings []evctl.Finding
	for _, f := range t.Findings {
		findings = append(findings, f.Finding)
	}
	return report.New(tool, report.Against{Kind: "none"}, nil, findings)
}
