package dashboard

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/evctl/evctl/ci/dashboard/sample"
)

// The worst service is on the first screen, and a click on its failure selects the
// finding with its file and its fix.
func TestClickLeadsToFinding(t *testing.T) {
	ctx, _ := open(t, render(t, sample.Fleet(12, 20)))
	if err := chromedp.Run(ctx, chromedp.EmulateViewport(1280, 720)); err != nil {
		t.Fatal(err)
	}
	const failure = "#services tbody tr:first-child a.bad"
	if bottom := ask[float64](t, ctx, `document.querySelector("`+failure+`").getBoundingClientRect().bottom`); bottom > 720 {
		t.Fatalf("the first failure ends at %.0f pixels, below the first screen", bottom)
	}
	click(t, ctx, failure)
	row := ask[string](t, ctx, `document.querySelector("#findings tr:target").textContent`)
	for _, want := range []string{"fails", "the setting is missing", "contract.yaml:14:3", "Add the setting."} {
		if !strings.Contains(row, want) {
			t.Errorf("the selected row is %q, want %q in it", row, want)
		}
	}
}
