package ui

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// maxLines bounds the lines of a text or a diff on a page; the rest is shown as one block.
const maxLines = 20_000

// maxIndent bounds the bytes that indentation adds, which grow with the square of the depth.
const maxIndent = 4 << 20

// pretty indents a schema that is JSON. Protobuf is stored with its layout.
func pretty(c catalog.Content) string {
	var indented bytes.Buffer
	if c.Type == "PROTOBUF" || indentSize(c.Text) > maxIndent || json.Indent(&indented, []byte(c.Text), "", "  ") != nil {
		return c.Text
	}
	return indented.String()
}

func indentSize(text string) (size int) {
	depth, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{' || c == '[':
			depth++
			size += 4 * depth
		case c == '}' || c == ']':
			depth--
		case c == ',':
			size += 2 * depth
		}
	}
	return size
}

func lines(text string) []string {
	return strings.SplitN(escape.Lines(strings.TrimRight(strings.ReplaceAll(text, "\r\n", "\n"), "\n")), "\n", maxLines)
}

// A diffLine is a line of a unified diff. Kind is same, added, removed, or gap between two hunks.
type diffLine struct {
	Kind, Text string
	Old, New   int // line numbers; 0 on the side that lacks the line
}

func diffLines(old, new string) (out []diffLine) {
	whole := func(text string) []byte { return []byte(strings.Join(lines(text), "\n") + "\n") }
	var oldLine, newLine, count int
	for line := range strings.Lines(string(diff.Diff("old", whole(old), "new", whole(new)))) {
		text := strings.TrimSuffix(line[1:], "\n")
		switch {
		case len(out) == maxLines:
			return append(out, diffLine{Kind: "gap", Text: "The rest of the diff is left out."})
		case line[0] == '@':
			fmt.Sscanf(line, "@@ -%d,%d +%d", &oldLine, &count, &newLine)
			if oldLine > 1 || len(out) > 0 {
				out = append(out, diffLine{Kind: "gap", Text: "…"})
			}
		case oldLine == 0: // the header
		case line[0] == '-':
			out = append(out, diffLine{"removed", text, oldLine, 0})
			oldLine++
		case line[0] == '+':
			out = append(out, diffLine{"added", text, 0, newLine})
			newLine++
		default:
			out = append(out, diffLine{"same", text, oldLine, newLine})
			oldLine, newLine = oldLine+1, newLine+1
		}
	}
	return out
}

// An excerpt is a part of a line, split around the range of a finding.
type excerpt struct{ Before, Marked, After string }

// excerptBytes bounds each part of an excerpt.
const excerptBytes = 60

func newExcerpt(line string, at evctl.Position) *excerpt {
	start := min(max(at.Column-1, 0), len(line))
	_, width := utf8.DecodeRuneInString(line[start:])
	end := start + width
	if at.EndLine == at.Line && at.EndColumn > at.Column {
		end = min(at.EndColumn-1, start+excerptBytes, len(line))
	}
	from, to := max(start-excerptBytes, 0), min(end+excerptBytes, len(line))
	part := func(from, to int) string { return strings.ToValidUTF8(line[from:to], "") }
	e := &excerpt{strings.TrimLeft(part(from, start), " \t"), part(start, end), part(end, to)}
	if from > 0 {
		e.Before = "…" + e.Before
	}
	if to < len(line) {
		e.After += "…"
	}
	return e
}
