package report

import (
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/wrap"
	"github.com/evctl/evctl/internal/rulepage"
)

// Page writes a rule's page for a terminal: the Markdown that it is made of,
// with headings and code set apart by colour. With Brief and without Verbose, a long
// page ends after the example of the fix.
func Page(w io.Writer, rule evctl.Rule, style Style) error {
	var b strings.Builder
	ink := newInk(w, style)
	fence, isReport := false, false
	width := wrap.Width(w)
	render := rulepage.Render
	if style.isBrief() {
		render = rulepage.Answer
	}
	lines := strings.Split(strings.TrimSuffix(render(rule), "\n"), "\n")
	for i := 0; i < len(lines); i++ {
		line := lines[i]
		switch {
		case strings.HasPrefix(line, "```"):
			fence, isReport = !fence, line == "```text"
			line = ink.dim(line)
		case isReport:
			line = wrap.Line(ink.accent(line), width)
		case fence:
			line = ink.accent(line)
		case strings.HasPrefix(line, "#"):
			line = ink.bold(line)
		case width > 0 && line != "":
			for ; i+1 < len(lines) && !startsBlock.MatchString(lines[i+1]); i++ {
				line += " " + strings.TrimSpace(lines[i+1])
			}
			line = wrap.After("", line, width)
		}
		b.WriteString(line + "\n")
	}
	_, err := io.WriteString(wrap.Raw(w), b.String()) // code is not wrapped
	return err
}

// startsBlock matches a line of Markdown that does not continue a paragraph.
var startsBlock = regexp.MustCompile("^ *($|```|[#|]|- |\\d+\\. )")

// Rules lists rules by family: id, severity and summary, a line each.
func Rules(w io.Writer, rules []evctl.Rule, style Style) error {
	var b strings.Builder
	ink := newInk(w, style)
	width := 0
	for _, r := range rules {
		width = max(width, len(r.ID))
	}
	family := ""
	for _, r := range rules {
		if family != "" && r.Family() != family {
			b.WriteString("\n")
		}
		family = r.Family()
		fmt.Fprintf(&b, "%s%s  %s  %s\n", ink.accent(r.ID), strings.Repeat(" ", width-len(r.ID)),
			ink.severity(r.Severity, fmt.Sprintf("%-7s", r.Severity)), r.Summary())
	}
	_, err := io.WriteString(w, b.String())
	return err
}
