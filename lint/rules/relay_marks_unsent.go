package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// RelayMarksUnsent reports a relay that marks an event as sent before the broker has confirmed it.
var RelayMarksUnsent = evctl.Rule{
	ID:       "lint/relay-marks-unsent",
	Severity: evctl.Error,
	Doc: `A relay marks an outbox row as sent, or deletes it, before the broker has confirmed the event.

This happens when the row is marked before the publish, when a publish error is only logged, or when the publish runs in
a goroutine that the relay does not wait for. If the publish fails, the event is never sent again and is lost.

Publish, wait for the broker's confirmation, and then mark the row. If marking fails, the event is sent twice, which is
harmless to consumers that deduplicate by event id.
The relay of [pavedroad/outbox](https://github.com/evctl/evctl/blob/main/docs/library/outbox.md) works this way.

A mark is a delete, or a write that takes the row out of the relay's query: a constant or a parameter in a state
column, a time in a column that the query tests, or a saved row in which such a field was set. Claims, attempt counters
and the cleanup of old rows are not marks. If the failure path writes the row first, a conditional mark may no longer
match it, so the finding has low confidence.`,
}

func checkRelayMarksUnsent(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		mark, publish, why := relay.MarksUnsent(f)
		if mark == nil {
			continue
		}
		finding := f.About(RelayMarksUnsent.At(mark.Site.Pos, "%s marks an event as sent (%s) %s (%s)", f.Name, mark.Sink, why, publish.Sink), publish, mark)
		finding.Path = mark.Sink
		finding.Remedy = "mark the row once the broker has confirmed the event"
		confidence := min(mark.Confidence, publish.Confidence)
		if relay.MayMissRow(mark, publish) {
			confidence = link.Low
		}
		report(finding, confidence)
	}
}
