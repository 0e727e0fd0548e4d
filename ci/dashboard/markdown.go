package dashboard

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/words"
	textfmt "github.com/evctl/evctl/internal/text"
)

// MaxRows bounds each list of the Markdown form; what is left out is counted.
const MaxRows = 50

// Markdown writes the dashboard as tables, for a wiki or the summary of a CI
// job: whatever needs attention, and the sums; not every row.
func Markdown(w io.Writer, d *Dashboard) error {
	p := newPage(d)
	var b markdown
	b.line("# Event contracts, %s", d.Day)
	if warning := p.Incomplete(); warning != "" {
		b.line("\n**%s**", warning)
	}
	b.line("\n## Totals\n")
	b.table([]string{"", "", ""}, len(p.Tiles), func(i int) []string {
		return []string{escape.Markdown(p.Tiles[i].Label), "**" + escape.Markdown(p.Tiles[i].Value) + "**", escape.Markdown(p.Tiles[i].Detail)}
	})
	if scope := p.RequestScope(); scope != "" {
		b.line("\n%s", scope)
	}
	for _, row := range p.Adoption() {
		b.line("\n**%s** %s", escape.Markdown(row.Count), row.Fix)
	}
	b.section("Success metrics", len(p.Goals), "")
	b.table([]string{"metric", "target", "state", "today", "from"}, len(p.Goals), func(i int) []string {
		g := p.Goals[i]
		return []string{escape.Markdown(g.Name), escape.Markdown(g.Target), escape.Markdown(words.State(g.State)), escape.Markdown(g.Value), escape.Markdown(g.Detail)}
	})
	b.exceptions(&p)
	b.approvals(&p)
	b.fleet(&p)
	b.services(&p)
	b.debt(&p)
	b.accepted(&p)
	b.exemptions(&p)
	b.conformance(&p)
	b.schemas(&p)
	b.consumerGroups(&p)
	b.section("Repositories", len(p.Sources), "No repository was read.")
	b.table([]string{"repository", "state", "commit", "checked", "not checked", "notes"}, len(p.Sources), func(i int) []string {
		s := p.Sources[i]
		notes := append([]string{}, s.Notes...)
		if s.Unjudged != "" {
			notes = append([]string{s.Unjudged}, notes...)
		}
		return []string{escape.Markdown(s.Name), escape.Markdown(s.State), code(short(s.Commit)), escape.Markdown(s.Looked), escape.Markdown(s.Other), escape.Markdown(strings.Join(notes, "; "))}
	})
	_, err := io.WriteString(w, b.String())
	return err
}

// markdown is a document under way.
type markdown struct{ strings.Builder }

func (b *markdown) line(format string, args ...any) { fmt.Fprintf(b, format+"\n", args...) }

// section begins one, and says if there is nothing in it.
func (b *markdown) section(title string, n int, none string) {
	b.line("\n## %s\n", title)
	if n == 0 && none != "" {
		b.line("%s", none)
	}
}

// table writes up to MaxRows rows of cells that are Markdown already.
func (b *markdown) table(head []string, n int, row func(i int) []string) {
	if n == 0 {
		return
	}
	b.line("| %s |", strings.Join(head, " | "))
	b.line("|%s", strings.Repeat("---|", len(head)))
	for i := range min(n, MaxRows) {
		b.line("| %s |", strings.Join(row(i), " | "))
	}
	if n > MaxRows {
		b.line("\n%d more are not shown.", n-MaxRows)
	}
}

// list writes a section with a table of plain texts, if there are rows.
func (b *markdown) list(title string, head []string, n int, row func(i int) []any) {
	if n == 0 {
		return
	}
	b.section(title, n, "")
	b.table(head, n, func(i int) (cells []string) {
		for _, value := range row(i) {
			cells = append(cells, escape.Markdown(fmt.Sprint(value)))
		}
		return cells
	})
}

func (b *markdown) fleet(p *page) {
	b.list("Next steps", []string{"step", "state", "operations", "operations that wait for nothing else", "services"}, len(p.Steps), func(i int) []any {
		s := p.Steps[i]
		return []any{strings.TrimSuffix(s.Title+". "+s.Fix, ". "), s.State, s.Operations, s.Alone, s.Services()}
	})
	b.list("Trend", []string{"day", "services", "operations", "operations that comply", "operations that fail"}, len(p.Days), func(i int) []any {
		d := p.Days[i]
		day := string(d.Day)
		if d.Incomplete {
			day += ", incomplete"
		}
		return []any{day, d.Services, d.Total, d.Comply, d.Fail}
	})
	b.list("Owners", []string{"owner", "services", "operations that comply", "requirements that fail", "requirements waived", "requirements with no evidence yet", "requirements that evctl cannot read"}, len(p.Teams), func(i int) []any {
		t := p.Teams[i]
		return []any{t.Owner, t.Services, share(t.Operations.Comply, t.Operations.Total, "–"), t.Fails, t.Waived, t.NotActed, t.Unreadable}
	})
	b.list("Differences from the group's settings", []string{"repository", "differences"}, len(p.Differing), func(i int) []any {
		return []any{p.Differing[i].Name, strings.Join(p.Differing[i].Lines, "; ")}
	})
	if step := p.Alignment(); step != "" {
		b.line("\n%s", escape.Markdown(step))
	}
	if g := p.Group; g != nil {
		b.list("The group's keys without effect", []string{"warning"}, len(g.Warnings), func(i int) []any { return []any{g.Warnings[i]} })
	}
}

func (b *markdown) services(p *page) {
	b.section("Services", len(p.Rows), "No repository was read.")
	head := []string{"service", "repository"}
	for _, r := range p.Requirements {
		head = append(head, fmt.Sprintf("%d. %s", r.Number, r.Title))
	}
	var findings [][]string
	for _, row := range p.Rows {
		for _, f := range row.Findings {
			findings = append(findings, []string{escape.Markdown(row.Name), escape.Markdown(f.Label), escape.Markdown(or(f.Clause, "–")), escape.Markdown(f.Message), code(f.Location)})
		}
	}
	b.table(append(head, "operations that comply"), len(p.Rows), func(i int) []string {
		row := p.Rows[i]
		cells := []string{escape.Markdown(or(row.Absent, row.Name)), escape.Markdown(row.Repository)}
		for _, c := range row.Cells {
			cells = append(cells, escape.Markdown(c.Text))
		}
		operations := share(row.Operations.Comply, row.Operations.Total, "–")
		if n := row.Operations.Unclassified; n > 0 {
			operations += fmt.Sprintf(", %d unclassified", n)
		}
		return append(cells, operations)
	})
	if len(findings) > 0 {
		b.line("")
	}
	b.table([]string{"service", "state", "clause", "finding or next step", "file"}, len(findings), func(i int) []string { return findings[i] })
}

func (b *markdown) exceptions(p *page) {
	b.section("Exceptions", len(p.Exceptions), or(p.Incomplete(), "No exceptions are filed."))
	var open []exceptionRow
	for _, r := range p.Exceptions {
		if r.Open() {
			open = append(open, r)
		}
	}
	b.table([]string{"exception", "state", "owner", "expires", "waives", "decision", "repository", "findings"}, len(open), func(i int) []string {
		r := open[i]
		waives := strings.TrimSpace(code(strings.Join(r.Rules, " ")) + " " + escape.Markdown(r.Waives.String()))
		return []string{escape.Markdown(r.ID), escape.Markdown(r.State), escape.Markdown(or(r.Owner, "–")), escape.Markdown(r.lastDay()), waives, escape.Markdown(r.decision()), escape.Markdown(r.Origin()), r.Effect()}
	})
	if len(p.Owners) == 0 {
		return
	}
	b.line("")
	b.table(append(append([]string{"exceptions by owner"}, p.States...), "oldest", "next expiry"), len(p.Owners), func(i int) []string {
		o := p.Owners[i]
		cells := []string{escape.Markdown(o.Owner)}
		for _, s := range p.States {
			cells = append(cells, strconv.Itoa(o.Counts[s]))
		}
		return append(cells, textfmt.Count(o.Oldest, "day", "days"), escape.Markdown(or(string(o.Next), "–")))
	})
}

func (b *markdown) approvals(p *page) {
	if len(p.Exceptions) > 0 {
		b.line("\n%s", p.TypedApprovals())
	}
	rows := p.Unguarded()
	b.list("Unguarded approvals", []string{"repository", "problem", "fix"}, len(rows), func(i int) []any {
		return []any{rows[i].Name, rows[i].Problem, rows[i].Fix}
	})
}

func (r exceptionRow) lastDay() string {
	switch {
	case r.Expires == "":
		return "–"
	case r.HasLeft:
		return string(r.Expires) + ", " + left(r.Left)
	}
	return string(r.Expires)
}

func (r exceptionRow) decision() string {
	parts := []string{words.State(r.Decision)}
	if r.Took != nil {
		parts = append(parts, textfmt.Count(*r.Took, "business day", "business days"))
	}
	if r.Late {
		parts = append(parts, "late")
	}
	return strings.Join(parts, ", ")
}

func (b *markdown) debt(p *page) {
	b.section("Known debt", len(p.Debt), or(p.Incomplete(), "No baseline lists a finding."))
	head := []string{"findings by owner", "all"}
	for _, bucket := range p.Buckets {
		head = append(head, bucket.Label)
	}
	b.table(append(head, "oldest"), len(p.DebtOwners), func(i int) []string {
		row := p.DebtOwners[i]
		cells := []string{escape.Markdown(row.Name), strconv.Itoa(row.Total)}
		for _, n := range row.Ages {
			cells = append(cells, strconv.Itoa(n))
		}
		return append(cells, textfmt.Count(row.Oldest, "day", "days"))
	})
}

func (b *markdown) conformance(p *page) {
	c := p.Conformance
	b.section("Conformance", len(c.Services), "No service contract was checked.")
	head := []string{"", "pass"}
	for _, o := range p.Outcomes[1:] {
		head = append(head, words.State(o))
	}
	row := func(s standing) []string {
		cells := []string{escape.Markdown(s.Name)}
		for _, o := range p.Outcomes {
			cells = append(cells, strconv.Itoa(s.Shown(o)))
		}
		return cells
	}
	b.table(head, len(c.Services), func(i int) []string { return row(c.Services[i]) })
	if len(c.Services) > 0 {
		b.line("")
	}
	b.table(head, len(c.ByClause), func(i int) []string { return row(c.ByClause[i]) })
}

func (b *markdown) schemas(p *page) {
	b.section("Schemas", len(p.Subjects), "No schema was read.")
	b.table([]string{"subject", "state", "owner", "mode", "versions", "read by", "last change", "repository"}, len(p.Subjects), func(i int) []string {
		s := p.Subjects[i]
		return []string{escape.Markdown(s.Name), escape.Markdown(s.State), escape.Markdown(or(s.Owner, "–")), s.Mode, strconv.Itoa(s.Versions), escape.Markdown(or(s.Read, "–")), escape.Markdown(or(string(s.Changed), "–")), escape.Markdown(s.Repository)}
	})
}

// code makes a text from outside a code span in a cell.
func code(s string) string {
	if s == "" {
		return ""
	}
	return strings.ReplaceAll(escape.Code(s), "|", `\|`)
}
