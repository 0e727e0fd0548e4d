package dashboard

import (
	_ "embed" // the page, its style and its script
	"fmt"
	"html/template"
	"io"
	"strings"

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
		"left": left, "minus": func(n int) int { return -n }, "link": link, "plural": textfmt.Count, "debts": newDebtTable, "short": short, "pieces": pieces,
		"name": func(state any) string { return words.State(fmt.Sprint(state)) },
	}).Parse(pageHTML)
	if err != nil {
		return err
	}
	return t.Execute(w, struct {
		page
		webpage.Assets
	}{newPage(d), webpage.New(pageCSS, pageJS)})
}

// pieces cuts a text after the dots and slashes of its long words, where a narrow box may end a line.
func pieces(text string) (list []string) {
	const longWord = 28
	start, end := 0, 0
	for _, word := range strings.SplitAfter(text, " ") {
		for i, r := range word {
			isInside := i < len(word)-2
			if len(word) > longWord && isInside && (r == '.' || r == '/') {
				list, start = append(list, text[start:end+i+1]), end+i+1
			}
		}
		end += len(word)
	}
	return append(list, text[start:])
}

// link lets through only addresses that a browser may follow from the page.
func link(url string) string {
	if strings.HasPrefix(url, "https://") || strings.HasPrefix(url, "http://") {
		return url
	}
	return ""
}

// A debtTable is known debt by a name, under the head of that name's column.
type debtTable struct {
	By, Head string
	Rows     []debtRow
	Buckets  []column
}

func newDebtTable(by, head string, rows []debtRow, buckets []column) debtTable {
	return debtTable{by, head, rows, buckets}
}
