package conformance

import (
	_ "embed" // the page
	"fmt"
	"html/template"
	"io"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/words"
)

//go:embed page.html
var page string

// HTML writes one page that needs nothing from the network and runs no script.
func HTML(w io.Writer, r *Report, style Style) error {
	t, err := template.New("page").Funcs(template.FuncMap{
		"place": func(p evctl.Position) string { return place(p, style) },
		"about": func(v verdict.Verdict) string { return escape.Line(about(v)) },
		"said":  func(v verdict.Verdict) string { return escape.Line(said(v)) },
		"name":  words.State[verdict.Outcome], "clean": escape.Line, "summary": summary, "url": report.RuleURL,
		"standings": standings, "sections": sections, "state": state, "next": next, "outcome": outcome,
		"class": func(outcome any) string { return strings.ReplaceAll(fmt.Sprint(outcome), " ", "-") },
	}).Parse(page)
	if err != nil {
		return err
	}
	return t.Execute(w, r)
}
