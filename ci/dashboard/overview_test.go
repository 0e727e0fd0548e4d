package dashboard_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/dashboard/sample"
	"github.com/evctl/evctl/ci/internal/listing"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/standard"
)

func summaryOf(t *testing.T, d dashboard.Dashboard) string {
	t.Helper()
	var b strings.Builder
	if err := dashboard.Markdown(&b, &d); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func wantMatches(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("no match for %s", pattern)
		}
	}
}

func TestTheWorstRepositoryIsFirst(t *testing.T) {
	checked := []report.Family{{Name: "compat", State: report.LookedAt, Counts: map[string]int{"schemas": 1}}, {Name: "lint", State: report.Cached, Counts: map[string]int{"packages": 1}}}
	got := summaryOf(t, dashboard.Dashboard{
		Repositories: []dashboard.Repository{
			{Name: "waived", Gate: "on", Families: checked},
			{Name: "stored", Families: checked, Summary: report.Summary{Error: 90}},
			{Name: "shop", Owner: "sales", Gate: "off", Families: checked[:1]},
			{Name: "archive", Adoption: "not adopted", Assumed: true, Families: checked},
			{Name: "ledger", Adoption: "not adopted", Assumed: true, Families: checked},
		},
		Consumers: []dashboard.Consumer{{Repository: "shop", Service: "cart", Subject: "paid"}},
		Findings: []listing.FindingGroup{
			{Repository: "waived", Kind: listing.BreakFinding, Severity: evctl.Error, Count: 5, Waiver: "accepted", Listed: []listing.Finding{{Subject: "paid"}}},
			{Repository: "shop", Kind: listing.BreakFinding, Severity: evctl.Error, Count: 2, Rule: "compat/field-removed", Consumers: []string{"mail"}},
			{Repository: "archive", Kind: listing.BreakFinding, Severity: evctl.Error, Count: 1},
			{Repository: "ledger", Kind: listing.BreakFinding, Severity: evctl.Error, Count: 1},
			{Repository: "ledger", Kind: listing.DualWriteFinding, Severity: evctl.Error, Count: 1, Rule: "lint/dual-write"},
		},
	})
	want := `
| shop | sales | off | 2 | not checked | 0 | – | mail | Revert or accept compat/field-removed |
| ledger (assumed) | – | – | 1 | 1 | 0 | – | – | Use an outbox to fix lint/dual-write |
| archive (assumed) | – | – | 1 | 0 | 0 | – | – | Revert recent breaks, and run evctl init to record old ones |
| stored | – | – | not known | not known | 90 | – | – | Run evctl check --all |
| waived | – | on | 0 | 0 | 0 | – | may hit cart | – |
`
	if !strings.Contains(got, want) {
		t.Errorf("got\n%s\nwant the rows%s", got, want)
	}
}

func TestKnownDualWritesHaveTheirDueDate(t *testing.T) {
	d := dashboard.Dashboard{
		Day:          "2027-01-01",
		Repositories: []dashboard.Repository{{Name: "shop", DualWritesDue: "2027-03-31"}, {Name: "mail", DualWritesDue: "2027-05-01"}, {Name: "bank", DualWritesDue: "2026-12-31"}},
		Findings: []listing.FindingGroup{
			{Repository: "shop", Kind: listing.DualWriteFinding, Count: 2, Waiver: "baseline"},
			{Repository: "shop", Kind: listing.DualWriteFinding, Count: 9, Waiver: "ignore"},
			{Repository: "mail", Kind: listing.DualWriteFinding, Count: 3, Waiver: "exception", WaivedBy: "EX-1"},
			{Repository: "bank", Kind: listing.DualWriteFinding, Count: 1},
		},
	}
	wantMatches(t, summaryOf(t, d), "5 known dual writes", "2 known, due 2027-03-31.*Use an outbox", "3 known, due 2027-05-01", "1, overdue since 2026-12-31")
	wantMatches(t, pageOf(t, d), "2 known</a> <small>due 2027-03-31")
}

func TestAMissingKeyIsTheFirstStep(t *testing.T) {
	d := sample.Fleet(1, 0)
	d.Services[0].Steps = []dashboard.Step{
		{Clause: "RTY-001", State: standard.NotKnown, Operations: 9},
		{Clause: "KEY-001", State: standard.Fails, Operations: 2},
	}
	wantMatches(t, pageOf(t, d), `(?s)<b>Fix KEY-001.*<b>Settle RTY-001`)
}

func TestTheSummaryFitsAChatMessage(t *testing.T) {
	summary := summaryOf(t, sample.Fleet(40, 500))
	if len(summary) > 4000 {
		t.Errorf("%d bytes, want at most 4,000", len(summary))
	}
	wantMatches(t, summary, `exception EX-\S+ \| expired`, `\d+ more rows are on the HTML page`)
}

func TestThePageSaysWhatItLeavesOut(t *testing.T) {
	d := sample.Fleet(2, 0)
	d.Findings[0].Count = 10_000
	d.Repositories[0].Exemptions = slices.Repeat([]report.Exemption{{Kind: report.ByIgnore}}, 10_000)
	page := pageOf(t, d)
	wantMatches(t, page, "9999 more findings are left out", "10000 ignore comments", "9950 more are left out")
	if len(page) > 100_000 {
		t.Errorf("%d bytes, want at most 100,000", len(page))
	}
}

func TestOnlySectionsWithContentAreShown(t *testing.T) {
	for want, d := range map[string]dashboard.Dashboard{
		"repositories topics standard exceptions findings sources": sample.Fleet(3, 20),
		"repositories sources": {Repositories: []dashboard.Repository{{Name: "shop"}}},
	} {
		var sections []string
		for _, match := range regexp.MustCompile(`<section id="(\w+)"`).FindAllStringSubmatch(pageOf(t, d), -1) {
			sections = append(sections, match[1])
		}
		if got := strings.Join(sections, " "); got != want {
			t.Errorf("got the sections %s, want %s", got, want)
		}
	}
}
