package dashboard

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/evctl/evctl/ci/dashboard/sample"
)

// The worst service comes first, and a click on its failure selects the
// finding with its file and its fix.
func TestClickLeadsToFinding(t *testing.T) {
	ctx, _ := open(t, render(t, sample.Fleet(12, 20)))
	if err := chromedp.Run(ctx, chromedp.EmulateViewport(1280, 720)); err != nil {
		t.Fatal(err)
	}
	const failure = "#services tbody tr:first-child a.bad"
	ask[bool](t, ctx, `document.querySelector("#services").scrollIntoView({behavior: "instant"}), true`)
	click(t, ctx, failure)
	row := ask[string](t, ctx, `document.querySelector("#standard tr:target").textContent`)
	for _, want := range []string{"fails", "the setting is missing", "contract.yaml:14:3", "Add the setting."} {
		if !strings.Contains(row, want) {
			t.Errorf("the selected row is %q, want %q in it", row, want)
		}
	}
}

func TestAFigureOpensItsFindings(t *testing.T) {
	ctx, _ := open(t, render(t, sample.Fleet(12, 20)))
	click(t, ctx, ".overview a.figure")
	text := ask[string](t, ctx, `document.querySelector("#findings details[open] :target").innerText`)
	for _, want := range []string{"compat/field-removed", "schemas/paid.json:4:3", "hits billing", "2 more findings are left out"} {
		if !strings.Contains(text, want) {
			t.Errorf("the findings are %q, want %q in them", text, want)
		}
	}
}
