package envelope_test

import (
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

func TestSchemaOfTheEventOrOfItsPayload(t *testing.T) {
	registry := recordRegistry()
	registry.register("hook.json", evctl.JSON, `{"required":["event_id"],"properties":{"event_id":{},"event_type":{},"payload":{}}}`)
	registry.register("full.json", evctl.JSON, `{"additionalProperties":{"type":["string","integer"]},"required":["aggregate_version"],
		"properties":{"event_id":{},"event_type":{},"aggregate_version":{},"payload":{"properties":{"event_id":{}}}}}`)
	v := newValidator(t, registry, recordOptions())
	checker := envelope.NewChecker(listed{registry}, recordOptions())
	for _, test := range []struct{ kind, payload, rule string }{
		{"event.json", `{"id":"a"}`, ""},
		{"event.json", `{}`, "payload-valid"},
		{"full.json", `{"event_id":"a"}`, ""},
		{"hook.json", `{"event_id":"a"}`, ""},
		{"hook.json", `{"event_type":"a"}`, "payload-valid"},
	} {
		event := jsonEvent(test.kind, test.payload)
		wantRule(t, v, event, test.rule)
		asReader := v.ValidateAs(envelope.Reader(evctl.SchemaRef{Subject: test.kind}), []byte(event))
		if isValid := test.rule == ""; (asReader == nil) != isValid || streamAccepts(t, checker, event) != isValid {
			t.Errorf("%v: the reader or the stream disagrees: %v", test, asReader)
		}
	}
}
