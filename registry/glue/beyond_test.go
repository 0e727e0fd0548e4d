package glue

import (
	"errors"
	"testing"

	"github.com/evctl/evctl"
)

// The registry has no client, so a call would fail the test.
func TestANumberBeyondTheLimitIsNotFoundWithoutACall(t *testing.T) {
	_, err := new(Registry).Get(t.Context(), evctl.SchemaRef{Subject: "a", Version: maxVersions + 1})
	if !errors.Is(err, evctl.ErrNotFound) {
		t.Errorf("got %v, want %v", err, evctl.ErrNotFound)
	}
}
