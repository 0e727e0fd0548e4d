package examples

import (
	"bytes"
	"os"
	"slices"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

func TestEventsMatchTheSchemas(t *testing.T) {
	events := slices.Collect(bytes.Lines(must(os.ReadFile("testdata/envelopes.ndjson"))))
	orderPaid, entryV1, entryV3 := events[0], events[1], events[2]
	writer, reader := envelope.Writer(), envelope.Reader(evctl.SchemaRef{})
	for _, c := range []struct {
		schemas string
		role    envelope.Role
		event   []byte
	}{
		{"schemas", writer, orderPaid},
		{"schemas", writer, entryV3},
		{"schemas", reader, entryV1}, // it has two fields that later versions declare
		{"ledger/schemas", writer, entryV1},
	} {
		source := must(envelope.FromFS(os.DirFS("../../../examples/" + c.schemas)))
		validator := must(envelope.NewValidator(t.Context(), source, envelope.Options{Registry: "events"}))
		if err := validator.ValidateAs(c.role, c.event); err != nil {
			t.Errorf("examples/%s: %v\n%s", c.schemas, err, c.event)
		}
	}
}
