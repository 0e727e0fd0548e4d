package serve

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"github.com/evctl/evctl/envelope"
)

// A batch that parseBatch accepts means the same to json.Unmarshal.
func FuzzBatch(f *testing.F) {
	f.Add([]byte(`{"records":[{"topic":"t","headers":[{"key":"k","value":"AP8="}],"value":""},{"key":null,"value":null},{"key":"AP8=","value":null}]}`))
	f.Add([]byte(`{"records":[{"value":"b2s=",}]}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		got, err := parseBatch(body)
		if err != nil {
			return
		}
		var batch struct {
			Records []struct {
				Topic   string
				Key     json.RawMessage
				Headers []envelope.Header
				Value   []byte
			}
		}
		if err := json.Unmarshal(bytes.TrimPrefix(body, []byte("\ufeff")), &batch); err != nil {
			t.Fatal(err)
		}
		var want []record
		for _, r := range batch.Records {
			var key []byte
			json.Unmarshal(r.Key, &key) // a missing key stays nil
			want = append(want, record{r.Topic, r.Key != nil, key, append([]envelope.Header(nil), r.Headers...), r.Value})
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}
