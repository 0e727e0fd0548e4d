package cli

import (
	"fmt"
	"html"
	"regexp"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// pageText is the command "page FILE". It prints the text of an HTML page, with a line "| a | b |" for each table row.
func pageText(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: page FILE")
	}
	cells := strings.NewReplacer("\n", " ", "</th>", " | ", "</td>", " | ")
	text := regexp.MustCompile(`(?s)<tr.*?</tr>`).ReplaceAllStringFunc(ts.ReadFile(args[0]), func(row string) string {
		return "| " + cells.Replace(row)
	})
	text = regexp.MustCompile(`<[^>]*>`).ReplaceAllString(text, "")
	for line := range strings.Lines(html.UnescapeString(text)) {
		fmt.Fprintln(ts.Stdout(), strings.Join(strings.Fields(line), " "))
	}
}
