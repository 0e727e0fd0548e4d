package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// relayHighWaterMark reports a relay that reads above its last position, and so skips rows that commit late.
var relayHighWaterMark = evctl.Rule{
	ID:       "lint/relay-high-water-mark",
	Severity: evctl.Warning,
	Doc: `A relay selects the rows above the last id, sequence number or time that it published.

A row gets its number when it is inserted, but becomes visible when its transaction commits. If row 8 commits before
row 7, the relay moves past 7 and never publishes it.

Select the rows that are still pending, and delete or mark each one after the broker confirms it. A query that also
filters on a pending state, or that waits for older transactions with ` + "`pg_snapshot_xmin`" + `, is not reported.
The relay of [pavedroad/outbox](https://github.com/evctl/evctl/blob/main/docs/library/outbox.md) selects pending rows.`,
}

func checkRelayHighWaterMark(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, c := range relay.Cursors(p) {
		f := c.Read.Site.In
		finding := f.About(relayHighWaterMark.At(c.Read.Site.Pos, "%s reads %s above the last published %s, so the relay skips a row that commits late",
			f.Name, c.Read.Table, c.Column), c.Read)
		finding.Path = c.Read.Table
		finding.Remedy = "select the pending rows, and delete or mark each one after publishing it"
		report(finding, c.Read.Confidence)
	}
}
