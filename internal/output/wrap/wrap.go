// Package wrap fits text for people to the width of a terminal.
//
// Lines break between words. A command or a setting in braces stays on one line, and a command
// that is wider than the terminal continues after a backslash, so that a reader can copy both.
// A path or another word that is wider than the terminal stays whole.
package wrap

import (
	"regexp"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// MinColumn is the narrowest column of text that reads well.
const MinColumn = 30

// After returns a prefix and a text, whose further lines start below its first word.
// A width of 0 means no limit.
func After(prefix, text string, width int) string {
	return fill(prefix, text, ansi.StringWidth(prefix), width)
}

var (
	// snippet matches a line to copy into a file: one that is indented deeply, or indented YAML.
	snippet = regexp.MustCompile(`^( {6}|\t| +- (\{|[\w-]+: )| +[\w-]+: [\[{"].*[\]}"]$)`)
	// commented matches an indented command or setting with a comment behind it.
	commented = regexp.MustCompile(`^( +)(\S.*?)  +# (.*)$`)
	columnGap = regexp.MustCompile(`\S  +`)
)

// Line wraps one line. Further lines start below its last column that has room, or are indented.
func Line(text string, width int) string {
	if fits(text, width) {
		return text
	}
	if m := commented.FindStringSubmatch(text); m != nil {
		start := m[1] + "# "
		comment := After("", m[3], width-len(start))
		return start + strings.ReplaceAll(comment, "\n", "\n"+start) + "\n" + Line(m[1]+m[2], width)
	}
	plain := ansi.Strip(text)
	if snippet.MatchString(plain) {
		return text
	}
	indent := len(plain) - len(strings.TrimLeft(plain, " ")) + 2
	for _, gap := range columnGap.FindAllStringIndex(plain, -1) {
		if column := ansi.StringWidth(plain[:gap[1]]); column <= width-MinColumn {
			indent = column
		}
	}
	return fill("", text, indent, width)
}

func fits(text string, width int) bool { return width <= 0 || ansi.StringWidth(text) <= width }

// fill puts as many pieces on each line as fit. A wide piece gets less indentation.
func fill(prefix, text string, indent, width int) string {
	if fits(prefix+text, width) {
		return prefix + text
	}
	var done strings.Builder
	current := prefix
	for _, p := range pieces(text, width) {
		isBlank := strings.TrimSpace(current) == ""
		if fits(current+p.gap+p.text+p.reserve, width) {
			current += p.gap + p.text
			continue
		}
		if !isBlank {
			done.WriteString(strings.TrimRight(current, " ") + p.continuation + "\n")
		}
		margin := indent
		if room := width - ansi.StringWidth(p.text+p.reserve); room < indent {
			margin = max(0, min(room, 2))
		}
		current = strings.Repeat(" ", margin) + p.text
	}
	return done.String() + current
}
