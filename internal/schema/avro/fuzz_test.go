package avro_test

import (
	"fmt"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/schema/avro/hamba"
)

func FuzzParse(f *testing.F) {
	f.Add(`{"type": "record", "name": "n.R", "fields": [{"name": "a", "type": ["null", "R"], "default": null}]}`)
	f.Add(`[{"type": "enum", "name": "E", "symbols": ["A"], "default": "A"}, {"type": "map", "values": {"type": "fixed", "name": "F", "size": 12, "logicalType": "duration"}}]`)
	f.Add(`{"type": "bytes", "logicalType": "decimal", "precision": 4, "scale": 2}`)
	f.Fuzz(func(t *testing.T, text string) {
		ref := &evctl.Schema{Format: evctl.Avro, File: "ref", Text: []byte(`{"type": "fixed", "name": "ref.F", "size": 1}`)}
		schema := &evctl.Schema{Format: evctl.Avro, File: "a.avsc", Text: []byte(text), Refs: map[string]*evctl.Schema{"ref": ref}}
		s, err := avro.Parse(schema)
		if (s == nil) == (err == nil) {
			t.Fatalf("schema %v, error %v", s, err)
		}
		if s != nil && len(s.Faults) == 0 && hamba.Check(s) != nil {
			t.Fatalf("hamba refuses %s: %v", text, hamba.Check(s))
		}
		again, err2 := avro.Parse(schema)
		if fmt.Sprint(err) != fmt.Sprint(err2) || s != nil && len(s.Notes) != len(again.Notes) {
			t.Fatalf("two readings differ: %v, %v", err, err2)
		}
	})
}
