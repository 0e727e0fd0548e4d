package rules

import (
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/link"
)

// EventIDNotUUIDv7 is an id of an event that says nothing about its time.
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
			name := s.Roles[catalog.Key].Text
			if !s.Site.Has(catalog.SetKey) || !catalog.IsEventID(name) && s.Notes["kind"] != "event-id" {
				continue
			}
			if name == "" { // a setter
				name = "id"
			}
			made := keys.Minted(f, s.Roles[catalog.Value], 0)
			if made == nil || !made.Site.Has(catalog.NewID) {
				continue
			}
			finding := EventIDNotUUIDv7.At(s.Pos, "%s generates an event id with %s, want a UUIDv7", f.Name, link.SinkName(made.Func))
			finding.Subject, finding.Path, finding.Key = f.Subject(), name, name
			finding.Related = []evctl.Related{{Position: made.Pos, Message: "generated here"}}
			finding.Remedy = "generate the id with uuid.NewV7"
			report(finding, sureOfEventID(name, made.Notes["kind"]))
		}
	}
}

// sureOfEventID says how sure it is that what is called so is the id of an
// event and not of a row about one, and that it says nothing about time.
func sureOfEventID(name, kind string) link.Confidence {
	ordered := kind == "ulid" || kind == "ksuid" || kind == "xid" || kind == "snowflake"
	if ordered || strings.Contains(name, ".") {
		return link.Low
	}
	return link.Medium
}
