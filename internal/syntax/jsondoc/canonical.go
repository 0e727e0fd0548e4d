package jsondoc

import (
	"bytes"

	"github.com/go-json-experiment/json/jsontext"
)

// Canonical returns text in the form of RFC 8785, except that numbers keep their spelling.
// It fails on invalid JSON, duplicate names and invalid UTF-8. Digests of the result are
// stored, so it must never change.
func Canonical(text []byte) ([]byte, error) {
	value := jsontext.Value(bytes.Clone(text))
	err := value.Format(jsontext.ReorderRawObjects(true))
	return value, err
}
