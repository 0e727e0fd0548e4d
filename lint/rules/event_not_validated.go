package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// eventNotValidated reports an outbox insert of an event that was not validated.
var eventNotValidated = evctl.Rule{
	ID:       "lint/event-not-validated",
	Severity: evctl.Warning,
	Doc: `Code inserts an event into the outbox without validating it first.

After the commit, the event can no longer be refused. An oversized event stalls the relay, and one that violates its
schema blocks consumers.

Call ` + "`Marshal`" + ` or ` + "`Validate`" + ` of an ` + "`envelope.Validator`" + `, which checks both schema and size, and roll back on an error. Any other
function or type with "validate" or "validator" in its name also counts if it receives the event: before the insert, in
a helper, or in every caller. Validating the request that the event is built from does not count. Insert of
pavedroad/outbox validates by itself. A call whose error is discarded does not count, but one whose error is only logged does.

Validating a plain string or number does not count either: pass the struct or its encoded bytes.
In a repository without schemas the finding is a note, which ` + "`-v`" + ` lists.
A service contract still requires the validation, by rfc/reg-003: register a schema for the event first.`,
}

func checkEventNotValidated(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	values := provenance.New(p)
	for _, f := range p.Funcs {
		if f.Library || f.Generated {
			continue
		}
		for _, s := range f.Sites {
			e := firstEffect(s.Effects, provenance.InsertsEvent)
			if e == nil || values.Validated(s) {
				continue
			}
			finding := f.About(eventNotValidated.At(s.Pos, "%s inserts an event into the outbox (%s) without validating it", f.Name, e.Sink), e)
			finding.Path = e.Sink
			finding.Remedy = "validate the event with an envelope.Validator before the insert"
			report(finding, min(e.Confidence, link.Medium))
		}
	}
}
