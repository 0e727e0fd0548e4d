package dashboard

import (
	"fmt"
	"io"
	"strings"

	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/words"
	textfmt "github.com/evctl/evctl/internal/text"
)

// MaxRows bounds each list of the Markdown form; what is left out is counted.
const MaxRows = 50

const (
	maxSummary = 4000 // bytes: the length of a chat message
	maxCell    = 160  // characters
)

// Markdown writes a summary that fits a chat message: the repositories, the waivers and
// the success metrics that have data. Each table keeps as many of its first rows as fit.
func Markdown(w io.Writer, d *Dashboard) error {
	p := newPage(d)
	head := fmt.Sprintf("# Event contracts, %s\n\n**%s.**\n", d.Day, p.Headline())
	if warning := p.Incomplete(); warning != "" {
		head += "\n**" + warning + "**\n"
	}
	if recent := p.Recent(); recent != "" {
		head += "\nLast seven days: " + escape.Markdown(textfmt.Clip(strings.Join(strings.Fields(recent), " "), 4*maxCell)) + ".\n"
	}
	tables := []markdownTable{p.repositoryTable(), p.waiverTable(), p.goalTable(), p.noticeTable()}
	for limit := MaxRows; ; limit-- {
		text := head
		for _, table := range tables {
			text += table.format(limit)
		}
		if len(text) <= maxSummary || limit == 0 {
			_, err := io.WriteString(w, text)
			return err
		}
	}
}

// A markdownTable holds plain text, which format escapes.
type markdownTable struct {
	head []string
	rows [][]string
}

// format returns up to limit rows, or "" for a table without rows.
func (t markdownTable) format(limit int) string {
	if len(t.rows) == 0 {
		return ""
	}
	var b strings.Builder
	fmt.Fprintf(&b, "\n| %s |\n|%s\n", strings.Join(t.head, " | "), strings.Repeat("---|", len(t.head)))
	for _, row := range t.rows[:min(len(t.rows), limit)] {
		for _, cell := range row {
			line := strings.Join(strings.Fields(cell), " ")
			fmt.Fprintf(&b, "| %s ", escape.Markdown(textfmt.Clip(or(line, "–"), maxCell)))
		}
		b.WriteString("|\n")
	}
	if more := len(t.rows) - limit; more > 0 {
		fmt.Fprintf(&b, "\n%s on the HTML page.\n", textfmt.Count(more, "more row is", "more rows are"))
	}
	return b.String()
}

func (p page) repositoryTable() markdownTable {
	t := markdownTable{head: []string{"repository", "owner", "gate", "breaks", "dual writes", "other errors", "let through", "hits", "next step"}}
	count := func(f figure) string { return or(commaList(f.Counts(), f.Deadline, f.Unknown), "0") }
	for _, r := range p.Overview {
		name, step := r.Name, r.NextStep()
		if r.Assumed {
			name += " (assumed)"
		}
		t.rows = append(t.rows, []string{name, r.Owner, r.Gate, count(r.Breaks), count(r.DualWrites), count(r.Errors),
			r.WaiverCounts(), commaList(r.Hits, r.MayHit()), commaList(step.Action, step.Location)})
	}
	return t
}

func (p page) waiverTable() markdownTable {
	t := markdownTable{head: []string{"let through", "state", "repository", "covers", "who", "when", "why"}}
	for _, w := range p.Waivers() {
		if !w.Ended {
			t.rows = append(t.rows, []string{w.Title(), w.State, w.Origin, or(w.Covers, nameList(w.Rules)), w.Who, commaList(string(w.Day), w.Deadline), w.Reason})
		}
	}
	return t
}

func (p page) goalTable() markdownTable {
	t := markdownTable{head: []string{"success metric", "today", "state"}}
	for _, g := range p.Goals {
		if len(p.Services) > 0 && g.Value != noData {
			t.rows = append(t.rows, []string{g.Name, g.Value, words.State(g.State)})
		}
	}
	return t
}

func (p page) noticeTable() markdownTable {
	t := markdownTable{head: []string{"notice", "advice"}}
	for _, n := range p.Notices() {
		t.rows = append(t.rows, []string{n.Text, n.Fix})
	}
	if warning := p.GroupsWarning(); warning != "" {
		t.rows = append(t.rows, []string{warning, ""})
	}
	return t
}
