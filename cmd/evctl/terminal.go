package main

import (
	"io"
	"os"

	"github.com/charmbracelet/x/term"
	"github.com/mattn/go-isatty"

	"github.com/evctl/evctl/ci/report"
)

// isTerminal reports whether w is a terminal that understands escapes.
func isTerminal(w io.Writer) bool { return isTTY(w) && os.Getenv("TERM") != "dumb" }

// isTTY reports whether w is a terminal of any kind.
func isTTY(w io.Writer) bool {
	f, ok := fileOf(w)
	return ok && isatty.IsTerminal(f.Fd())
}

func fileOf(w io.Writer) (*os.File, bool) {
	if checked, ok := w.(*checkedWriter); ok {
		w = checked.Writer
	}
	f, ok := w.(*os.File)
	return f, ok
}

// helpWidth is the width of the terminal, up to a length of line that reads well. Without a terminal it is 80.
func (a *app) helpWidth() int {
	if f, ok := fileOf(a.stdout); ok {
		if width, _, err := term.GetSize(f.Fd()); err == nil && width > 0 {
			return min(width, 100)
		}
	}
	return 80
}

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
