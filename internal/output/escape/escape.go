// Package escape keeps users' text from acting on whatever displays it. It has one
// function for each kind of output: [Line] for terminals and CI logs, [Command] for
// the workflow commands that evctl writes, [Markdown] and [JSON].
package escape

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
)

// Line returns text as part of one line of a terminal or a CI log. Control and format
// characters, bidirectional ones included, become Go escapes. A backslash disables the
// commands of GitHub's runner: "::" at the start, and "##[" anywhere.
func Line(text string) string { return disarm(visible(text)) }

// Lines is [Line] for text that keeps its line breaks and tabs.
func Lines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		cells := strings.Split(line, "\t")
		for j, cell := range cells {
			cells[j] = visible(cell)
		}
		lines[i] = disarm(strings.Join(cells, "\t"))
	}
	return strings.Join(lines, "\n")
}

// Linef formats one line, escapes it with [Line] and writes it with a line break.
func Linef(w io.Writer, format string, args ...any) {
	fmt.Fprintln(w, Line(fmt.Sprintf(format, args...)))
}

// Row writes one line of a text/tabwriter table, with each cell escaped by [Line].
func Row(w io.Writer, cells ...any) {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		texts[i] = Line(fmt.Sprint(cell))
	}
	fmt.Fprintln(w, strings.Join(texts, "\t"))
}

// Command returns text as the message of a GitHub workflow command.
func Command(text string) string {
	return strings.NewReplacer("%", "%25", "\n", "%0A").Replace(Lines(text))
}

// CommandProperty is [Command] for the value of a property.
func CommandProperty(text string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(Command(text))
}

// JSON rewrites encoded JSON so that it is safe to print, without changing its value.
func JSON(encoded string) string {
	encoded = replace(encoded, func(r rune) bool { return r > '~' && hidden(r) }, func(r rune) string {
		if r <= 0xFFFF {
			return fmt.Sprintf(`\u%04x`, r)
		}
		return fmt.Sprintf(`\u%04x\u%04x`, 0xD800+(r-0x10000)>>10, 0xDC00+r&0x3FF)
	})
	return strings.ReplaceAll(encoded, "##[", `##\u005b`)
}

// disarm disables the runner's commands in one line.
func disarm(line string) string {
	if rest := strings.TrimLeftFunc(line, unicode.IsSpace); strings.HasPrefix(rest, "::") {
		line = line[:len(line)-len(rest)] + `\` + rest
	}
	return strings.ReplaceAll(line, "##[", `##\[`)
}

// visible writes hidden characters as Go escapes.
func visible(text string) string {
	return replace(text, hidden, func(r rune) string { return strings.Trim(strconv.QuoteRuneToASCII(r), "'") })
}

// hidden reports whether a character controls the display. Invalid UTF-8 counts too.
func hidden(r rune) bool {
	if r <= '~' {
		return r < ' '
	}
	return unicode.IsControl(r) || unicode.Is(unicode.Cf, r) || r == unicode.ReplacementChar || r == '\u2028' || r == '\u2029'
}

func replace(text string, match func(rune) bool, with func(rune) string) string {
	if !strings.ContainsFunc(text, match) {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if match(r) {
			b.WriteString(with(r))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
