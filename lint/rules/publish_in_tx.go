package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// PublishInTx reports a publish before the commit of its transaction.
var PublishInTx = evctl.Rule{
	ID:       "lint/publish-in-tx",
	Severity: evctl.Error,
	Doc: `An event is published to a broker while a database transaction is still open.

The broker is not part of the transaction. If the commit then fails or the request is canceled, consumers have received
an event for a change that never happened. The transaction also holds its locks and its connection until the broker
responds, so a slow broker slows the database.

Insert the event into an outbox table in the same transaction, and let a relay publish it after the commit. Only moving
the publish after the commit turns this finding into ` + "`lint/dual-write`" + `, and a known finding stays known.
Validate the event before the insert, as ` + "`lint/event-not-validated`" + ` describes.
` + outboxByStore + `
The analysis follows the transaction through parameters, through helpers that run a closure in a transaction, and
through functions that begin or commit it elsewhere. The finding is reported in the innermost function that has both the
transaction and the publish. This rule applies if that function begins the transaction, receives it, or is only called
inside one. If only some callers have a transaction, the finding is ` + "`lint/dual-write`" + `.

A transaction that is begun as read-only is safe. One in which no write is found is ` + "`lint/undecided`" + `.`,
}

func checkPublishInTx(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, pair := range p.Meets() { // each is a publish beside a write or in a transaction
		if !pair.InTx { // DualWrite reports a publish outside the transaction
			continue
		}
		f := PublishInTx.At(pair.Publish.Site.Pos, "%s publishes (%s) before the transaction commits", pair.Name, pair.Publish.Sink)
		f.Remedy = "insert the event into an outbox in the same transaction, and let a relay publish it after the commit; see evctl explain lint/publish-in-tx"
		report(pair.About(f), pair.Confidence())
	}
}
