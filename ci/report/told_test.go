package report

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

func TestToldCutsTheEventAndNotTheRemedy(t *testing.T) {
	long := strings.Repeat("a", 3*maxStory)
	text := told(evctl.Finding{Remedy: long, Witness: &evctl.Witness{Value: []byte(`"` + long + `"`)}})
	if !strings.HasSuffix(text, "a …\nfix: "+long) || len(text) > 5*maxStory {
		t.Errorf("got %d bytes: %.100s", len(text), text)
	}
}
