package wrap

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
)

// A Table collects rows of cells that are separated by tabs. The first row names the columns.
type Table struct {
	strings.Builder
	to io.Writer
}

// NewTable returns a table that Flush writes to w.
func NewTable(w io.Writer) *Table { return &Table{to: w} }

// Flush writes aligned columns. If those are too wide, each row becomes a block with a line for each cell.
func (t *Table) Flush() error {
	var aligned strings.Builder
	columns := tabwriter.NewWriter(&aligned, 0, 0, 2, ' ', 0)
	fmt.Fprint(columns, t.String())
	if err := columns.Flush(); err != nil {
		return err
	}
	text := aligned.String()
	isTooWide := func(row string) bool { return !fits(row, Width(t.to)) }
	if slices.ContainsFunc(strings.Split(text, "\n"), isTooWide) {
		text = t.blocks()
	}
	_, err := io.WriteString(t.to, text)
	return err
}

func (t *Table) blocks() string {
	head, rows, _ := strings.Cut(t.String(), "\n")
	names := strings.Split(head, "\t")
	longest := slices.MaxFunc(names, func(a, b string) int { return len(a) - len(b) })
	var blocks []string
	for row := range strings.Lines(rows) {
		var block strings.Builder
		for i, cell := range strings.SplitN(strings.TrimSuffix(row, "\n"), "\t", len(names)) {
			if cell != "" {
				fmt.Fprintf(&block, "%-*s  %s\n", len(longest), names[i], cell)
			}
		}
		blocks = append(blocks, block.String())
	}
	return strings.Join(blocks, "\n")
}
