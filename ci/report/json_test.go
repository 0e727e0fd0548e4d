package report

import (
	"encoding/json"
	"testing"
)

// The exit code of a stored report depends on FailOn.
func TestJSONKeepsFailOn(t *testing.T) {
	text, err := json.Marshal(Report{FailOn: "warning"})
	var read struct{ FailOn string }
	if err != nil || json.Unmarshal(text, &read) != nil || read.FailOn != "warning" {
		t.Errorf("got %s (%v), want failOn: warning", text, err)
	}
}
