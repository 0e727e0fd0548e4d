package jsondoc

import (
	"bytes"
	"testing"

	"github.com/go-json-experiment/json/jsontext"
)

// FuzzCanonical compares with the library, which made the digests that are stored.
func FuzzCanonical(f *testing.F) {
	for _, seed := range []string{`1.0`, `"a"`, ` {"b": [{"z": 1, "y": "}{,\":"}, [], {}], "a": {"k": {"d": 1, "c": -0}}} `, `{"a": 1, "a": 2}`, `{"a`, "\"\xff\"",
		`{"\ufb33": 1, "\ud83d\ude00": 2, "\u20ac": 3, "\r": 4, "1": 5, "\u0080": 6, "\"": 7, "": 8, "#": 9, "\ue000": 0}`, `["a", ":", {"b!": 1, "b": 2}]`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		want := jsontext.Value(bytes.Clone(text))
		wantErr := want.Format(jsontext.ReorderRawObjects(true))
		if got, err := Canonical(text); (err != nil) != (wantErr != nil) || err == nil && !bytes.Equal(got, want) {
			t.Errorf("got %s, %v; want %s, %v", got, err, want, wantErr)
		}
	})
}
