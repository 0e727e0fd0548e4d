package dashboard

import (
	_ "embed" // the page, its style and its script
	"fmt"
	"html/template"
	"io"
	"strings"

	"github.com/evctl/evctl/ci/internal/listing"
	"github.com/evctl/evctl/ci/webpage"
	"github.com/evctl/evctl/internal/output/words"
	textfmt "github.com/evctl/evctl/internal/text"
)

//go:embed page.html
var pageHTML string

//go:embed page.css
var pageCSS string

//go:embed page.js
var pageJS string

// HTML writes one self-contained web page: no request leaves it, its policy
// allows exactly its own script and style, and everything from outside is
// escaped.
func HTML(w io.Writer, d *Dashboard) error {
	t, err := template.New("page").Funcs(template.FuncMap{
		"link": link, "plural": textfmt.Count, "short": short, "join": strings.Join,
		"leftOut": func(g listing.FindingGroup) int { return max(0, g.Count-len(g.Listed)) },
		"name":    func(state any) string { return words.State(fmt.Sprint(state)) },
	}).Parse(pageHTML)
	if err != nil {
		return err
	}
	return t.Execute(w, struct {
		page
		webpage.Assets
	}{newPage(d), webpage.New(pageCSS, pageJS)})
}

// link lets through only addresses that a browser may follow from the page.
func link(url string) string {
	if strings.HasPrefix(url, "https://") || strings.HasPrefix(url, "http://") {
		return url
	}
	return ""
}
