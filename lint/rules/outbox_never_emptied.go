package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// OutboxNeverEmptied reports an outbox whose rows no package and no SQL file removes.
var OutboxNeverEmptied = evctl.Rule{
	ID:       "lint/outbox-never-emptied",
	Severity: evctl.Warning,
	Doc: `A relay reads an outbox from which no statement or partition job removes rows.

The table and its indexes grow with every event. Polling and vacuuming slow down, and old payloads are kept forever.

Delete each row after the broker confirms it, delete sent rows on a schedule, or drop old partitions.
The relay of [pavedroad/outbox](https://github.com/evctl/evctl/blob/main/docs/library/outbox.md) deletes each confirmed row.

The rule applies to an outbox whose relay is in the analysed Go code. Statements in the repository's SQL files count.
The vet tool and the golangci-lint plugin see one package at a time and do not report this rule. If a job in another
repository empties the table, ignore the finding and name that job as the reason.`,
}

func checkOutboxNeverEmptied(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, e := range relay.NeverEmptied(p) {
		f := e.Site.In
		finding := f.About(OutboxNeverEmptied.At(e.Site.Pos, "%s reads %s for a relay, but nothing removes its rows", f.Name, e.Table), e)
		finding.Path = e.Table
		finding.Remedy = "delete rows after publishing them, or drop old partitions"
		report(finding, link.Medium) // a job outside the repository may remove them
	}
}
