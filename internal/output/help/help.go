// Package help writes the help of a command for a terminal of a given width.
//
// Commands are listed in the order of [GroupCommands], and flags under the titles of [GroupFlags].
// Usage lines, examples and indented paragraphs are left to the writer; see package wrap.
package help

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/output/wrap"
)

// Write writes the help of a command in lines of at most width columns.
func Write(w io.Writer, c *cobra.Command, width int) {
	p := page{w: w, width: width}
	p.description(cmp.Or(c.Long, c.Short))
	p.usage(c)
	if c.HasExample() {
		p.title("Examples:")
		fmt.Fprintln(w, c.Example)
	}
	for _, group := range commandGroups(c) {
		p.table(group)
	}
	for _, group := range flagGroups(c) {
		p.table(group)
	}
	p.table(section{title: "Global flags:", rows: flagRows(c.InheritedFlags())})
	p.table(topics(c))
	if c.HasAvailableSubCommands() {
		fmt.Fprintf(w, "\nRun \"%s COMMAND --help\" for more about a command.\n", c.CommandPath())
	}
}

// WriteFlags writes the command's own flags, as in its help.
func WriteFlags(w io.Writer, c *cobra.Command, width int) {
	p := page{w: w, width: width}
	for _, group := range flagGroups(c) {
		p.table(group)
	}
}

type page struct {
	w     io.Writer
	width int
}

// A section is a titled list of commands or flags.
type section struct {
	title string
	rows  []row
}

type row struct{ name, text string }

func (p page) title(text string) { fmt.Fprintf(p.w, "\n%s\n", text) }

func (p page) description(text string) {
	paragraphs := strings.Split(strings.TrimSpace(text), "\n\n")
	for i, paragraph := range paragraphs {
		hasIndentedLine := strings.Contains("\n"+paragraph, "\n ")
		if !hasIndentedLine {
			paragraphs[i] = wrap.After("", strings.Join(strings.Fields(paragraph), " "), p.width)
		}
	}
	fmt.Fprintln(p.w, strings.Join(paragraphs, "\n\n"))
}

func (p page) usage(c *cobra.Command) {
	p.title("Usage:")
	if c.Runnable() {
		fmt.Fprintf(p.w, "  %s\n", c.UseLine())
	}
	if c.HasAvailableSubCommands() {
		fmt.Fprintf(p.w, "  %s [command]\n", c.CommandPath())
	}
}

// table starts each description below its name if there is no room beside it.
func (p page) table(s section) {
	if len(s.rows) == 0 {
		return
	}
	p.title(s.title)
	longest := slices.MaxFunc(s.rows, func(a, b row) int { return ansi.StringWidth(a.name) - ansi.StringWidth(b.name) })
	column := ansi.StringWidth("  " + longest.name + "  ")
	isNarrow := p.width-column < wrap.MinColumn
	if isNarrow {
		column = 8
	}
	for _, r := range s.rows {
		start := "  " + r.name
		if isNarrow {
			fmt.Fprintln(p.w, start)
			start = ""
		}
		padding := strings.Repeat(" ", column-ansi.StringWidth(start))
		fmt.Fprintln(p.w, wrap.After(start+padding, r.text, p.width))
	}
}
