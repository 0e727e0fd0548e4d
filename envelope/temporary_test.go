package envelope_test

import (
	"errors"
	"math"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

// A registry answers a number beyond its range with an error, on which an inbox would wait for ever.
func TestImpossibleNumbersAreNotTemporary(t *testing.T) {
	registry := readerRegistry()
	options := fetchOptions()
	options.Topics, options.RequireAll = nil, true
	v := newValidator(t, registry, options)
	registry.down = true
	for event, want := range map[string]bool{
		inEnvelope("state.avro", prefix(math.MaxInt32)+"\x00\x00"):   true,
		inEnvelope("state.avro", prefix(math.MaxInt32+1)+"\x00\x00"): false,
		inVersion("2147483647", inEnvelope("state.avro", "\x02")):    true,
		inVersion("2147483648", inEnvelope("state.avro", "\x02")):    false,
	} {
		err := v.ValidateAs(envelope.Reader(evctl.SchemaRef{Subject: "state.avro"}), []byte(event))
		if invalid, ok := errors.AsType[*envelope.InvalidError](err); !ok || invalid.Temporary() != want {
			t.Errorf("%s: got %v, want an error that is temporary: %t", event, err, want)
		}
	}
}
