// Package rulepage renders a rule as Markdown: the page in docs/rules, the
// output of `evctl explain -v` and the help text in SARIF are this one text.
package rulepage

import (
	_ "embed"
	"fmt"
	"path"
	"regexp"
	"strings"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl"
)

//go:embed fixes.txtar
var fixes []byte

// Answer returns the start of the rule's page: what is wrong, why, and the fix
// with one example. A page without an entry in fixes.txtar is short, and is returned whole.
func Answer(rule evctl.Rule) string {
	start, _, hasFix := split(rule)
	if !hasFix {
		return Render(rule)
	}
	return start + "\nFor the whole page, run `evctl explain -v " + rule.ID + "`.\n"
}

// Render returns the rule's page.
func Render(rule evctl.Rule) string {
	var b strings.Builder
	start, details, _ := split(rule)
	b.WriteString(start)
	if details != "" && !strings.HasPrefix(details, "\n#") {
		b.WriteString("\n## Details\n")
	}
	b.WriteString(details)
	if rule.Example != "" {
		example(&b, rule.Example)
	}
	return b.String()
}

// whyAndFix matches the first two paragraphs, each with the lists and tables that follow it.
var whyAndFix = regexp.MustCompile(`^(\n(.+\n)+(\n[-|](.+\n)+)*){1,2}`)

// split cuts the rule's text behind the example of its fix, if the rule has one.
func split(rule evctl.Rule) (start, details string, hasFix bool) {
	summary, body, _ := strings.Cut(rule.Doc, "\n")
	start = fmt.Sprintf("# %s\n\n%s\n\nSeverity: %s.", rule.ID, summary, rule.Severity)
	if len(rule.Aliases) > 0 {
		start += " Also known as " + strings.Join(rule.Aliases, ", ") + "."
	}
	body = "\n" + strings.TrimSpace(body) + "\n"
	for _, fix := range txtar.Parse(fixes).Files {
		if fix.Name == rule.ID {
			lead := whyAndFix.FindString(body)
			return fmt.Sprintf("%s\n%s\n## Example of the fix\n\n%s", start, lead, fix.Data), body[len(lead):], true
		}
	}
	return start + "\n" + body, "", false
}

func example(b *strings.Builder, archive string) {
	a := txtar.Parse([]byte(archive))
	fmt.Fprintf(b, "\n## Example\n\n%s\n", strings.TrimSpace(string(a.Comment)))
	for _, f := range a.Files {
		if f.Name == "go.mod" || strings.HasPrefix(f.Name, "third_party/") {
			continue // stands in for libraries
		}
		name, language := "`"+f.Name+"`:", strings.TrimPrefix(path.Ext(f.Name), ".")
		if f.Name == "want" {
			name, language = "What evctl reports:", "text"
		}
		fmt.Fprintf(b, "\n%s\n\n```%s\n%s```\n", name, language, f.Data)
	}
}

// File returns the page's place below docs/rules.
func File(rule evctl.Rule) string { return rule.ID + ".md" }
