package ci

import (
	"fmt"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
)

// One finding breaks old readers and new ones, by the events of different versions.
func TestEnclosedEventsNameTheirWriter(t *testing.T) {
	var versions []*evctl.Schema
	for i, pattern := range []string{"^a$", "^[abc]$", "^[ab]$"} {
		versions = append(versions, &evctl.Schema{
			SchemaRef: evctl.SchemaRef{Registry: "events", Subject: "order.paid", Version: i + 1}, Format: evctl.JSON, File: fmt.Sprint(i+1, ".json"),
			Text: fmt.Appendf(nil, `{"type":"object","properties":{"code":{"type":"string","pattern":%q}}}`, pattern),
		})
	}
	j, err := compat.New().Decide(t.Context(), evctl.Change{Old: versions[:2], New: versions[2], Mode: evctl.FullAll})
	if err != nil || len(j.Findings) != 1 || len(j.Findings[0].Sides) != 2 || !Enclose(j.Findings, versions[:2], versions[2]) {
		t.Fatalf("got %+v, %v", j, err)
	}
	f := j.Findings[0]
	for witness, want := range map[*evctl.Witness]string{f.Witness: "@2", f.Sides[0].Witness: "@2", f.Sides[1].Witness: "@3"} {
		if !strings.Contains(string(witness.Event), "events/order.paid"+want) {
			t.Errorf("%s was written by %s, got %s", witness.Value, want, witness.Event)
		}
	}
}
