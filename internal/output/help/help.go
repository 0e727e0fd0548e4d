// Package help writes the help of a command for a terminal of a given width.
//
// Commands are listed in the order of [GroupCommands], and flags under the titles of [GroupFlags].
// Usage lines, examples and indented paragraphs are not wrapped, so that a reader can copy them.
package help

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/spf13/cobra"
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
			paragraphs[i] = strings.Join(wrap(paragraph, p.width), "\n")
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

// minTextWidth is the narrowest column of descriptions. With less room, a description starts below its name.
const minTextWidth = 30

func (p page) table(s section) {
	if len(s.rows) == 0 {
		return
	}
	p.title(s.title)
	longest := slices.MaxFunc(s.rows, func(a, b row) int { return ansi.StringWidth(a.name) - ansi.StringWidth(b.name) })
	column := ansi.StringWidth("  " + longest.name + "  ")
	isNarrow := p.width-column < minTextWidth
	if isNarrow {
		column = 8
	}
	for _, r := range s.rows {
		start := "  " + r.name
		if isNarrow {
			fmt.Fprintln(p.w, start)
			start = ""
		}
		for _, line := range wrap(r.text, p.width-column) {
			padding := strings.Repeat(" ", column-ansi.StringWidth(start))
			fmt.Fprintln(p.w, start+padding+line)
			start = ""
		}
	}
}

// wrap breaks lines at spaces only. The usual wrappers also break at hyphens, which would split a flag.
func wrap(text string, width int) []string {
	var lines []string
	for _, word := range strings.Fields(text) {
		last := len(lines) - 1
		if last >= 0 && ansi.StringWidth(lines[last]+" "+word) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}
