package report

import "github.com/evctl/evctl/internal/output/escape"

// Clean makes text from outside safe for a terminal and for one line.
func Clean(text string) string { return escape.Line(text) }

// EscapeMarkdown makes text from outside plain text in Markdown.
func EscapeMarkdown(text string) string { return escape.Markdown(text) }
