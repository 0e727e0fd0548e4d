package ceheader

import (
	"maps"
	"testing"
)

func TestLastHeaderWithAValueCounts(t *testing.T) {
	headers := []header{
		{"ce_id", []byte("first")}, {"CE-ID", []byte("last")}, {"ce_id", nil},
		{"ce_type", []byte("t")}, {"ce_type", []byte{}},
		{"ce_source", nil}, {"cetime", []byte("x")}, {"ce", []byte("x")}, {"subject", []byte("x")},
	}
	want := map[string]string{"id": "last", "type": ""}
	if got := All(headers); !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	for _, name := range []string{"id", "type", "source", "time", "subject"} {
		if got := Value(headers, name); got != want[name] {
			t.Errorf("%s is %q, want %q", name, got, want[name])
		}
	}
}
