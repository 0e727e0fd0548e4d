package discover

import "testing"

func TestDefaultName(t *testing.T) {
	for file, want := range map[string][2]string{
		"ev/paid.json":              {"paid", ""},
		"ev/paid.v2.json":           {"paid.v2", ""},
		"ev/paid/v2/schema.json":    {"paid.v2", ""},
		"ev/paid/2.json":            {"paid", "2"},
		"ev/paid/1.1.0/schema.json": {"paid", "1.1.0"},
		"ev/paid-1.1.0.json":        {"paid", "1.1.0"},
		"ev/paid_v1.1.json":         {"paid", "1.1"},
		"ev/1-0-2/paid.json":        {"ev/paid", "1-0-2"},
	} {
		if subject, version := DefaultName(file); [2]string{subject, version} != want {
			t.Errorf("%s: got %q %q, want %q", file, subject, version, want)
		}
	}
}
