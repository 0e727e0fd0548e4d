package main

import (
	"cmp"
	"io"
	"os"

	"github.com/charmbracelet/x/term"
	"github.com/mattn/go-isatty"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/output/wrap"
)

// isTerminal reports whether w is a terminal that understands escapes.
func isTerminal(w io.Writer) bool { return isTTY(w) && os.Getenv("TERM") != "dumb" }

// isTTY reports whether w is a terminal of any kind.
func isTTY(w io.Writer) bool {
	f, ok := fileOf(w)
	return ok && isatty.IsTerminal(f.Fd())
}

func fileOf(w io.Writer) (*os.File, bool) {
	w = wrap.Raw(w)
	if checked, ok := w.(*checkedWriter); ok {
		w = checked.Writer
	}
	f, ok := w.(*os.File)
	return f, ok
}

// terminalWidth returns the columns of a terminal, or 0 for any other writer.
func terminalWidth(w io.Writer) int {
	if f, ok := fileOf(w); ok {
		if width, _, err := term.GetSize(f.Fd()); err == nil {
			return width
		}
	}
	return 0
}

// helpWidth is the width of the terminal, up to a length of line that reads well. Without a terminal it is 80.
func (a *app) helpWidth() int { return min(cmp.Or(wrap.Width(a.stdout), 80), 100) }

// data is standard output for what a program reads or a user saves. It is never wrapped.
func (a *app) data() io.Writer { return wrap.Raw(a.stdout) }

// style is how standard output is to look. --color decides over NO_COLOR, and
// that over CLICOLOR_FORCE and CLICOLOR.
func (a *app) style() report.Style {
	terminal := isTerminal(a.stdout)
	color := terminal && os.Getenv("CLICOLOR") != "0"
	if force := os.Getenv("CLICOLOR_FORCE"); force != "" && force != "0" {
		color = true
	}
	if os.Getenv("NO_COLOR") != "" {
		color = false
	}
	switch a.color {
	case "always":
		color = true
	case "never":
		color = false
	}
	return report.Style{
		Color: color, Links: color && terminal,
		Details: terminal || a.verbose, Verbose: a.verbose, Quiet: a.quiet,
	}
}
