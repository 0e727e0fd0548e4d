package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// DualWrite is a write of state and a publish that no outbox joins.
var DualWrite = evctl.Rule{
	ID:       "lint/dual-write",
	Severity: evctl.Error,
	Doc: `Code writes state and publishes an event as two steps that are not atomic.

Between the steps, the process can crash, the broker can be unavailable or the deadline can pass. The database and the
event stream then disagree: an order is never shipped, or an order is shipped that was never stored. Publishing first
only reverses the problem, and retrying both steps publishes twice. The failure appears under load and during deploys,
and rarely in tests.

Insert the event into an outbox table in the transaction that writes the state, and let a relay publish it.
For Go and PostgreSQL, [pavedroad/outbox](https://github.com/evctl/evctl/blob/main/docs/guides/outbox.md)
provides the table, the insert and the relay.
Alternatively, derive the events from the table with change data capture.

Each call that publishes has a finding, in the innermost function that reaches both steps, with the call chain to each,
through interfaces and closures. These cases are safe: a publish that happens only when the write failed, or the
reverse; a relay that publishes rows and then marks them or saves its position; a publish after the commit of an outbox
row; unrelated worker loops; an SMS; caches and search indexes. Where only a name suggests such a case, the call is
` + "`lint/undecided`" + `.

A broadcast over Redis Pub/Sub is a warning: Redis stores no such message, so its loss is often accepted.
A pair in generated code, such as an ent mutation with a hook, is reported at the calls of that code.

Confidence is *high* if every call is to a concrete function, *medium* if all implementations of an interface have the
same effect, and *low* if they differ. ` + "`lint.min-confidence`" + ` sets the lowest level reported.`,
}

func checkDualWrite(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, m := range p.Meets() {
		if m.InTx {
			continue
		}
		f := DualWrite.At(m.Publish.Site.Pos, "%s writes %s (%s) and publishes (%s) non-atomically: one can succeed without the other",
			m.Name, m.Write.Object(), m.Write.Sink, m.Publish.Sink)
		f.Remedy = "insert the event into an outbox in the same transaction as the write, and let a relay publish it; see evctl's pavedroad/outbox (docs/guides/outbox.md)"
		if isBroadcast(m.Publish) && !slices.ContainsFunc(m.Others, func(e *link.Effect) bool { return !isBroadcast(e) }) {
			f.Severity = evctl.Warning
		}
		report(m.About(f), m.Confidence())
	}
}

// isBroadcast reports whether a publish reaches only those who listen at that moment.
func isBroadcast(e *link.Effect) bool {
	at := e.Described()
	return e.Kind == catalog.Publish && (at.Notes[note.Durable] == "no" || strings.HasSuffix(strings.ToUpper(at.Roles[catalog.Command].Text), "PUBLISH"))
}
