package baseline

import (
	"fmt"
	"reflect"
	"testing"
)

func TestReadsBack100000Entries(t *testing.T) {
	entries := make([]Entry, 100_000)
	for i := range entries {
		entries[i] = Entry{ID: fmt.Sprintf("%012x", i), Rule: "a/b", Subject: "order.paid", Path: "/total", Breaks: []int{1}, Owner: "@orders", Since: "2026-03-02"}
	}
	written := newFile(entries)
	read, err := Parse("baseline.yaml", written.Text())
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(read.Honoured(written), written) {
		t.Error("the entries read differ from the entries written")
	}
}
