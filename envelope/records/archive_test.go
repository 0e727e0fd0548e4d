package records

import (
	"encoding/binary"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/wire"
)

func TestNestedNullsAndMicroseconds(t *testing.T) {
	decode, err := Decoder(&evctl.Schema{Format: evctl.Avro, Text: []byte(`{"type":"record","name":"E","fields":[
		{"name":"event_id","type":"null"},{"name":"event_type","type":"null"},
		{"name":"occurred_at","type":{"type":"long","logicalType":"timestamp-micros"}},
		{"name":"payload","type":{"type":"record","name":"P","fields":[
			{"name":"note","type":["null","string"]},{"name":"at","type":{"type":"long","logicalType":"timestamp-micros"}}]}}]}`)})
	if err != nil {
		t.Fatal(err)
	}
	got, err := decode(wire.Confluent, binary.AppendVarint(append(binary.AppendVarint(nil, 120_007), 0), 120_007))
	if want := `{"occurred_at":"1970-01-01T00:00:00.120Z","payload":{"at":"1970-01-01T00:00:00.120007Z"}}`; err != nil || string(got) != want {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
}
