package report

import (
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/escape"
	textfmt "github.com/evctl/evctl/internal/text"
)

// The most that the Markdown writers write, in bytes. GitHub refuses a comment
// of more than 65,536 characters, and drops a step's summary whole if it is over
// 1 MiB; other steps of the job write to it too.
const (
	MaxComment = 64_000
	MaxSummary = 900 << 10
)

// openRows is how many findings a reader sees without unfolding anything.
const openRows = 5

// Markdown writes a comment for a pull request, at most MaxComment bytes long:
// errors first, then the breaks that the change accepts; five findings open and
// the rest folded. It says how many findings it left out. If the report lists
// subjects, each has a section with its findings and its other changes. Without
// Style.Verbose, a break that several places repeat is shown and counted once.
func Markdown(w io.Writer, r *Report, style Style) error {
	return markdown(w, r, style, MaxComment)
}

// StepSummary is Markdown for the summary of a GitHub step, which takes more:
// MaxSummary bytes.
func StepSummary(w io.Writer, r *Report, style Style) error {
	return markdown(w, r, style, MaxSummary)
}

func markdown(w io.Writer, r *Report, style Style, limit int) error {
	var b strings.Builder
	r, style.offers, style.ofChange = style.view(r), r.Offers, r.OfChange
	problems, summary := problemsOf(r)
	if !style.Verbose {
		problems = byProperty(problems)
		summary = r.Summary.countedOnce(problems)
	}
	fmt.Fprintf(&b, "### evctl: %s\n\n", strings.Join(append([]string{headline(summary)}, asides(summary)...), " · "))
	if r.Answer != "" {
		fmt.Fprintf(&b, "**%s %s**\n\n", escape.Markdown(r.Question), r.Answer)
	}
	if r.Summary.Verdict != "" {
		fmt.Fprintf(&b, "**%s**\n\n", r.Summary.Verdict)
	}
	foot := markdownExemptions(r, style, limit/4) + markdownFoot(r, style, limit/8)
	if style.offersAccept(problems) {
		foot = "If the break is intended: `" + acceptCommand + "`\n" + foot
	}
	problems = slices.DeleteFunc(problems, func(p problem) bool { return settled(p.Finding) })
	slices.SortStableFunc(problems, func(a, b problem) int { return rank(a.Finding) - rank(b.Finding) })
	room := limit - b.Len() - len(foot)
	if len(r.Subjects) == 0 {
		markdownFindings(&b, problems, style, room)
	} else {
		write := func(s *section) string { return s.markdown(style, room/3) }
		markdownList(&b, sectionsOf(r, problems), write, "subject", "evctl diff BRANCH", room)
	}
	b.WriteString(foot)
	_, err := io.WriteString(w, b.String())
	return err
}

func markdownFindings(b *strings.Builder, all []problem, style Style, room int) {
	markdownList(b, all, func(p problem) string { return markdownFinding(p, style) }, "finding", "evctl check -f json", room)
}

// markdownList writes as many items as there is room for, and names the command that lists the rest.
func markdownList[T any](b *strings.Builder, all []T, write func(T) string, noun, command string, room int) {
	const frame = 300 // for the fold and the line about what is left out
	room -= frame
	closing := ""
	for i, item := range all {
		text := write(item)
		if room -= len(text); room < 0 {
			fmt.Fprintf(b, "… and %d more, which would not fit here: `%s` has them all.\n\n", len(all)-i, command)
			break
		}
		if i == openRows {
			n := len(all) - openRows
			fmt.Fprintf(b, "<details><summary>%d more %s</summary>\n\n", n, textfmt.Plural(n, noun, noun+"s"))
			closing = "</details>\n\n"
		}
		b.WriteString(text)
	}
	b.WriteString(closing)
}

func markdownFinding(p problem, style Style) string {
	f := p.lead()
	var b strings.Builder
	fmt.Fprintf(&b, "- **%s** %s [`%s`](%s)", kind(f), escape.Markdown(p.title()), f.Rule, RuleURL(f.Rule))
	if place := f.Position.String(); place != "" {
		fmt.Fprintf(&b, "<br>%s", markdownPlace(f.Position, style.Blob))
	}
	if style.isBrief() && titleSaysWhoBreaks(f) && len(f.Breaks) > 0 {
		fmt.Fprintf(&b, ", against %s %s", textfmt.Plural(len(f.Breaks), "version", "versions"), numbers(f.Breaks))
	}
	if len(p.elsewhere) > 0 {
		fmt.Fprintf(&b, "<br>%s", p.otherPlaces(func(other evctl.Finding) string { return markdownPlace(other.Position, style.Blob) }))
	}
	for _, l := range p.members(style.Verbose) {
		fmt.Fprintf(&b, "<br>%s %s", l.label, escape.Markdown(l.text))
	}
	b.WriteString("\n")
	if style.isBrief() && (style.explains(f) || announced(f)) {
		return b.String() + markdownEssentials(p, style) + "\n"
	}
	lines := story(f)
	if len(lines)+len(p.caused) == 0 {
		return b.String() + "\n"
	}
	if announced(f) {
		b.WriteString("  <details open><summary>details</summary>\n\n")
	} else {
		b.WriteString("  <details><summary>details</summary>\n\n")
	}
	markdownDetails(&b, p, lines, style)
	for _, c := range p.listed(style.Verbose) {
		fmt.Fprintf(&b, "  **causes**\n  %s [`%s`](%s)\n\n", escape.Markdown(c.lead().Message), c.Rule, RuleURL(c.Rule))
		markdownDetails(&b, c, evidence(c.lead()), style)
	}
	b.WriteString("  </details>\n\n")
	return b.String()
}

// titleSaysWhoBreaks reports whether the line "breaks" would repeat the title. With two sides, that line tells the events apart.
func titleSaysWhoBreaks(f evctl.Finding) bool { return unreadable(f) && f.Sides == nil }

// maxOpenEvent is the longest event that is shown without a fold, in bytes.
const maxOpenEvent = 100

// markdownEssentials lists the event, the consumers and the fix or reason of a problem. Only long events are folded.
func markdownEssentials(p problem, style Style) string {
	lines := essentials(story(p.lead()))
	if titleSaysWhoBreaks(p.Finding) {
		lines = without(lines, "breaks")
	}
	for _, c := range p.listed(style.Verbose) {
		lines = append(lines, line{label: "causes", text: c.lead().Message})
		lines = append(lines, essentials(evidence(c.lead()))...)
	}
	lines = append(lines, style.waysOut(p)...)
	var b strings.Builder
	for _, l := range lines {
		parts := strings.Split(cut(strings.TrimSpace(l.text)), "\n")
		for i, part := range parts {
			if l.prose() {
				parts[i] = escape.Markdown(part)
			} else if part != "" {
				parts[i] = escape.Code(part)
			}
		}
		text := strings.Join(parts, "<br>")
		isEvent := slices.Contains([]string{"event", "writes", "reads"}, l.label)
		if isEvent && len(l.text) > maxOpenEvent {
			text = fmt.Sprintf("<details><summary>%d bytes</summary>%s</details>", len(l.text), text)
		}
		fmt.Fprintf(&b, "  - **%s** %s\n", l.label, text)
	}
	return b.String()
}

func markdownDetails(b *strings.Builder, p problem, lines []line, style Style) {
	for _, l := range append(lines, style.ignoreComment(p.Finding)...) {
		fmt.Fprintf(b, "  **%s**\n", l.label)
		if l.prose() {
			fmt.Fprintf(b, "  %s\n\n", indent(escape.Markdown(l.text)))
			continue
		}
		fmt.Fprintf(b, "%s\n", fenced(l.text))
	}
	if commands, more := p.filings(style); commands != nil {
		fmt.Fprintf(b, "  **except**\n  %s\n\n", strings.TrimSpace("`"+strings.Join(commands, "`<br>`")+"` "+more))
	}
}

func markdownPlace(p evctl.Position, blob string) string {
	name := escape.Code(pointAt(p))
	if blob == "" || p.File == "" {
		return name
	}
	address := blob + (&url.URL{Path: p.File}).EscapedPath()
	if p.Line > 0 {
		address += fmt.Sprintf("#L%d", p.Line)
	}
	return "[" + name + "](" + address + ")"
}

// markdownFoot says what was looked at; of notes, what fits into a number of bytes.
func markdownFoot(r *Report, style Style, room int) string {
	var b strings.Builder
	families := style.families(r)
	if len(families) > 0 {
		b.WriteString("\n| family | looked at |\n|---|---|\n")
	}
	for _, f := range families {
		fmt.Fprintf(&b, "| %s | %s |\n", f.Name, escape.Markdown(lookedAt(f)))
	}
	b.WriteString("\n")
	for _, text := range style.notes(r) {
		line := escape.Markdown(text) + "  \n"
		if b.Len()+len(line) <= room {
			b.WriteString(line)
		}
	}
	return b.String()
}
