package report

import (
	"strings"

	"github.com/evctl/evctl/internal/output/escape"
)

// fenced sets text in a code block whose fence the text cannot close.
func fenced(text string) string {
	text = cut(text)
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return "  " + fence + "\n  " + indent(escape.Lines(text)) + "\n  " + fence + "\n"
}

func indent(text string) string { return strings.ReplaceAll(text, "\n", "\n  ") }

// cut bounds text by maxStory.
func cut(text string) string {
	if len(text) <= maxStory {
		return text
	}
	return strings.ToValidUTF8(text[:maxStory], "") + " …"
}
