package inbox

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// Whatever a topic delivers must fit the columns of a dead letter, or it would stop its partition.
func FuzzParse(f *testing.F) {
	f.Add([]byte(`{"event_id":"01920000-0000-7000-8000-000000000001","event_type":"a","aggregate_type":"a","aggregate_id":"1","aggregate_version":1}`))
	f.Add([]byte(`{"event_id":7,"aggregate_type":"a","aggregate_id":"\u0000","aggregate_version":1}`))
	f.Add([]byte("\x00\xff"))
	f.Fuzz(func(t *testing.T, value []byte) {
		r := parse(value)
		columns := []string{r.kind, r.id, r.eventID}
		if _, err := r.event(); err != nil {
			columns = append(columns, retry.Storable(err.Error()))
		} else if r.eventID == "" || r.id == "" || !r.after(position{}) {
			t.Errorf("accepted %+v", r)
		}
		for _, text := range columns {
			if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
				t.Errorf("PostgreSQL rejects %q", text)
			}
		}
	})
}

func TestTheReasonNamesBinaryFormats(t *testing.T) {
	const header = "\x00\x00\x00\x00\x07"
	for value, want := range map[string]string{
		header + "\x0aorder\x02":     "Avro or Protobuf",
		header + "\x00\x0a\x05order": "Avro or Protobuf",
		"\x0a\x05order":              "Avro or Protobuf",
		header + "{\"a\x01":          "invalid character",
		"plain text\n":               "invalid character",
	} {
		if got := parse([]byte(value)).defect; !strings.Contains(got.Error(), want) {
			t.Errorf("%q: got %v, want %s", value, got, want)
		}
	}
}
