package envelope_test

import (
	"strings"
	"testing"

	"github.com/evctl/evctl/envelope"
)

func TestMarshalCarriesBytesAndDerivesTheRef(t *testing.T) {
	v, err := envelope.NewValidator(t.Context(), source(t, map[string][]byte{
		"schemas/depot/parcel.weighed/1.avsc": []byte(weighed), "schemas/depot/parcel.moved/1.proto": []byte(moved),
	}), envelope.Options{})
	if err != nil {
		t.Fatal(err)
	}
	e := samples()[2]
	e.SchemaRef = ""
	for _, c := range []struct {
		eventType string
		data      []byte
		valid     bool
	}{
		{"parcel.weighed", []byte{0xe0, 0x12, 2}, true},
		{"parcel.weighed", []byte{0xe0, 0x12, 4}, false},
		{"parcel.moved", []byte("\x0a\x01B"), true},
		{"parcel.moved", nil, true},
	} {
		e.EventType, e.Payload = c.eventType, envelope.BinaryPayload(c.data)
		event, err := v.Marshal(&e)
		if (err == nil) != c.valid || !strings.Contains(string(event), `"schema_ref":"depot/`+c.eventType+`@1"`) {
			t.Errorf("%s: %v", event, err)
		}
		if err := v.ValidateEnvelope(&e); (err == nil) != c.valid {
			t.Errorf("ValidateEnvelope of %s: %v", event, err)
		}
	}
	e.WriterEpoch, e.OriginRegion = 0, ""
	if event, err := v.Marshal(&e); err != nil || strings.Contains(string(event), "schema_ref") {
		t.Errorf("version 1: %s, %v", event, err)
	}
	e.Payload = []byte("\x0a\x01B")
	if _, err := v.Marshal(&e); err == nil || !strings.Contains(err.Error(), "BinaryPayload") {
		t.Errorf("unwrapped bytes: %v", err)
	}
}
