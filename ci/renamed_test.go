package ci

import (
	"strings"
	"testing"
)

func TestRenamedFileNamesTheEntryThatKeepsItsSubject(t *testing.T) {
	record := []byte(`{"type": "record", "name": "Paid", "fields": []}`)
	r, _ := play(t, map[string][]byte{
		"1/evctl.yaml":          []byte(`{version: 1, schemas: [{path: "events/{subject}.avsc", root: events}]}`),
		"1/events/paid.avsc":    record,
		"pr/events/paid.avsc":   []byte("(deleted)\n"),
		"pr/events/booked.avsc": record,
	})
	found := r.must().Findings
	if len(found) != 1 || !strings.Contains(found[0].Message, "renamed to events/booked.avsc") ||
		!strings.Contains(found[0].Remedy, `{path: "events/booked.avsc", subject: "paid", root: "events"}`) {
		t.Errorf("got %+v", found)
	}
}
