package rules

import (
	"cmp"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/link"
)

// EventIDNotUUIDv7 reports an event id that is generated in another form than UUIDv7.
var EventIDNotUUIDv7 = evctl.Rule{
	ID:       "lint/event-id-not-uuidv7",
	Severity: evctl.Info,
	Doc: `An event id is generated randomly and is not a UUIDv7.

A UUIDv7 starts with its creation time. Inserts into the inbox and outbox indexes therefore stay close together, and old
rows can be identified by id. Version 4 is fully random, and version 1 reveals the machine that generated it.

Call ` + "`uuid.NewV7`" + `. Ids derived from the event's content are not reported. Confidence is low if only a struct's name
suggests that the value is an event id, and for ULIDs and similar ids, which also start with a timestamp.`,
}

func checkEventIDNotUUIDv7(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if !setsEventID(s) {
				continue
			}
			generator := keys.Minted(f, s.Roles[catalog.Value])                // the call that returns the random id
			if generator == nil || !isCataloguedAs(generator, catalog.NewID) { // a UUIDv7 is a NewOrderedID instead
				continue
			}
			field := cmp.Or(s.Roles[catalog.Key].Text, "id") // a setter has no field name
			finding := EventIDNotUUIDv7.At(s.Pos, "%s generates an event id with %s, want a UUIDv7", f.Name, link.SinkName(generator.Func))
			finding.Subject, finding.Path, finding.Key = f.Subject(), field, field
			finding.Related = []evctl.Related{{Position: generator.Pos, Message: "generated here"}}
			finding.Remedy = "generate the id with uuid.NewV7"
			report(finding, eventIDConfidence(field, generator))
		}
	}
}

// setsEventID reports whether a call site sets the id of an event, by the field's name or by the catalogue.
func setsEventID(s *link.Site) bool {
	if !isCataloguedAs(s, catalog.SetKey) {
		return false
	}
	return catalog.IsEventID(s.Roles[catalog.Key].Text) || s.Notes["kind"] == "event-id"
}

// eventIDConfidence is low for an id that sorts by time anyway, and for a qualified field
// such as Event.ID, which may be the id of a row about an event.
func eventIDConfidence(field string, generator *link.Site) link.Confidence {
	sortsByTime := isOneOf(generator.Notes["kind"], "ulid", "ksuid", "xid", "snowflake")
	if sortsByTime || strings.Contains(field, ".") {
		return link.Low
	}
	return link.Medium
}
