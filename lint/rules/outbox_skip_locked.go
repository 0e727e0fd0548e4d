package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// outboxSkipLocked reports a relay whose SKIP LOCKED lets the events of one aggregate overtake each other.
var outboxSkipLocked = evctl.Rule{
	ID:       "lint/outbox-skip-locked",
	Severity: evctl.Warning,
	Doc: `A relay takes ordered outbox rows with ` + "`SKIP LOCKED`" + `.

While one relay holds an aggregate's first event, a second relay skips that row and publishes the next event of the same
aggregate. Consumers receive the two out of order.

Hash each aggregate to a bucket, claim a row of a bucket table with ` + "`SKIP LOCKED`" + `, and read that bucket's events in order.
The relay of [pavedroad/outbox](https://github.com/evctl/evctl/blob/main/docs/library/outbox.md) works this way.
A query is not reported if it is limited to a bucket, runs under an advisory lock, or excludes rows that have an
earlier event with ` + "`NOT EXISTS`" + `. Neither is a statement that deletes or archives rows and returns no payload.
If no consumer depends on the order, ignore the finding.`,
}

func checkOutboxSkipLocked(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, e := range relay.SkipLocked(p) {
		f := e.Site.In
		finding := f.About(outboxSkipLocked.At(e.Site.Pos, "%s takes rows of %s with SKIP LOCKED, so two relays can publish an aggregate's events out of order",
			f.Name, e.Table), e)
		finding.Path = e.Table
		finding.Remedy = "claim a bucket with SKIP LOCKED, then read its rows in order"
		report(finding, e.Confidence)
	}
}
