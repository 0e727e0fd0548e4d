package report

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/charmbracelet/lipgloss"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/wrap"
)

// Text writes the report for people. The first line of a finding is always
//
//	file:line:col: severity: message [family/rule]
//
// and with style.Details the source and the finding's story follow, indented.
// The findings that a rename causes are listed under it and count as one, and so
// do the subjects that import a changed file, and the values of one enum.
// Findings that are waived, and those of severity info, appear with
// style.Verbose only; the closing lines count them. A break that the change
// accepts always appears with its story, and has "accepted" for a severity.
func Text(w io.Writer, r *Report, style Style) error {
	if style.isSilent(r) {
		return writeIncomplete(w, r)
	}
	r, style.offers, style.ofChange = style.view(r), r.Offers, r.OfChange
	t := text{style: style, ink: newInk(w, style), width: wrap.Width(w)}
	t.excerpts = excerpts{source: style.Source, width: t.width}
	t.old = excerpts{source: style.Old, width: t.width}
	shown := 0
	counted := *r
	var problems []problem
	problems, counted.Summary = problemsOf(r)
	if style.Pointers && !style.Verbose {
		problems = byField(problems)
	}
	for _, p := range problems {
		if t.shows(p.Finding) {
			t.problem(p)
			shown++
		}
	}
	switch {
	case !style.Quiet:
		if shown > 0 && !style.Details {
			t.line("")
		}
		t.closing(&counted, problems)
	case r.Answer != "":
		t.line(escape.Line(r.Question), " ", r.Answer)
	}
	_, err := io.WriteString(w, t.b.String())
	return err
}

func writeIncomplete(w io.Writer, r *Report) error {
	if r.Incomplete == "" {
		return nil
	}
	_, err := fmt.Fprintln(w, "evctl:", escape.Line(r.Incomplete))
	return err
}

type text struct {
	b        strings.Builder
	style    Style
	ink      ink
	width    int // of the terminal, or 0
	excerpts excerpts
	old      excerpts // of published versions
}

func (t *text) line(parts ...string) {
	t.b.WriteString(strings.Join(parts, "") + "\n")
}

func (t *text) shows(f evctl.Finding) bool {
	return t.style.Verbose || announced(f) || !f.Waived() && f.Severity != evctl.Info
}

func (t *text) problem(p problem) {
	f, title := p.lead(), p.title()
	if t.style.Pointers && f.Path != "" {
		title = f.Path + ": " + title
	}
	t.line(t.ink.bold(t.place(f)), t.ink.severity(level(f), kind(f)+":"), " ",
		t.ink.bold(escape.Line(title)), " ", t.ink.rule(f.Rule))
	if t.style.Details {
		t.excerpt(&t.excerpts, f.Position, func(marks string) string { return t.ink.severity(level(f), marks) })
	}
	for _, l := range p.members(t.style.Verbose) {
		t.afterLabel(l.label, escape.Line(l.text))
	}
	if len(p.elsewhere) > 0 {
		t.afterLabel("occurs", p.otherPlaces(func(other evctl.Finding) string { return strings.TrimSuffix(t.place(other), ": ") }))
	}
	switch {
	case t.style.Details:
		t.details(p, story(f))
	case announced(f):
		t.details(p, without(story(f), "was"))
	case t.style.explains(f):
		t.story(f, essentials(story(f)))
	}
	for _, c := range p.listed(t.style.Verbose) {
		if !t.shows(c.Finding) {
			continue
		}
		t.line("   ", t.ink.dim("causes "), " ", escape.Line(c.lead().Message), " ", t.ink.rule(c.Rule))
		if t.style.Details || announced(c.Finding) {
			t.details(c, evidence(c.lead()))
		} else if t.style.explains(c.Finding) {
			t.story(c.Finding, essentials(evidence(c.lead())))
		}
	}
	if t.style.Details {
		t.line("")
	} else if !t.style.Quiet && !p.Waived() && t.style.fails(p.Severity) {
		t.story(f, t.style.waysOut(p))
	}
}

func (t *text) story(f evctl.Finding, lines []line) {
	for _, l := range lines {
		t.labelled(l.label, l.text)
		t.wasThere(l.place, f.Position)
		t.mark(l, level(f))
	}
}

// details writes a story, and the commands that settle the problem.
func (t *text) details(p problem, lines []line) {
	f := p.Finding
	t.story(f, lines)
	if (t.style.Quiet || t.style.Verbose) && t.style.canAccept(p) { // else the closing line is enough
		t.labelled("accept", acceptCommand+" "+f.ID())
	}
	t.story(f, t.style.waysOut(p))
}

// place is where a finding is, ready to be followed by its severity: the file,
// or else the subject.
func (t *text) place(f evctl.Finding) string {
	p := f.Position
	p.File = t.path(p.File)
	at := escape.Line(cmp.Or(pointAt(p), f.Subject))
	if at == "" {
		return ""
	}
	return at + ": "
}

func (t *text) path(file string) string {
	if t.style.Path == nil || file == "" {
		return file
	}
	return t.style.Path(file)
}

// maxStory bounds what text shows of one line of a story, in bytes.
const maxStory = 2000

var yamlLine = regexp.MustCompile(`^( |- |#|[\w-]+: )`)

// afterLabel writes escaped text. A further line that looks like YAML is not wrapped.
func (t *text) afterLabel(label, text string) {
	prefix := "   " + t.ink.dim(fmt.Sprintf("%-7s", label)) + " "
	if label == "" && yamlLine.MatchString(text) {
		t.line(prefix, text)
		return
	}
	t.line(wrap.After(prefix, text, t.width))
}

func (t *text) labelled(label, text string) {
	for i, part := range strings.Split(strings.TrimRight(text, "\n"), "\n") {
		if i > 0 {
			label = ""
		}
		if len(part) > maxStory {
			part = strings.ToValidUTF8(part[:maxStory], "") + " … (-f json has all of it)"
		}
		t.afterLabel(label, escape.Line(part))
	}
}

func (t *text) excerpt(from *excerpts, p evctl.Position, paint func(string) string) {
	source, marks, ok := from.at(p)
	if !ok {
		return
	}
	number := fmt.Sprint(p.Line)
	gutter := strings.Repeat(" ", len(number))
	t.line("   ", t.ink.dim(number+" │ "), source)
	t.line("   ", t.ink.dim(gutter+" │ "), paint(marks))
}

// wasThere shows the source of a published version. A file that is edited in
// place has another text by now, which only style.Old knows.
func (t *text) wasThere(old, new evctl.Position) {
	switch {
	case t.style.Old != nil:
		t.excerpt(&t.old, old, t.ink.dim)
	case old.File != new.File:
		t.excerpt(&t.excerpts, old, t.ink.dim)
	}
}

// wide is the width from which a line is marked in a cut-out of its own.
const wide = 100

// mark underlines the part of a line in question.
func (t *text) mark(l line, s evctl.Severity) {
	if l.mark == nil {
		return
	}
	source, marks := window(l.text, l.mark.start, l.mark.end, t.width)
	isWrapped := t.width > 0 && labelWidth+lipgloss.Width(show(l.text)) > t.width
	if isWrapped || utf8.RuneCountInString(l.text) > wide {
		t.labelled("", source)
	} else {
		marks = strings.Repeat(" ", lipgloss.Width(show(l.text[:l.mark.start]))) + strings.TrimLeft(marks, " ")
	}
	t.line(strings.Repeat(" ", labelWidth), t.ink.severity(s, marks))
}

// labelWidth is what stands before the text of a labelled line, in columns.
const labelWidth = 11
