package exceptions

import (
	"strings"
	"testing"
)

func TestADescriptionNamesThreeOperations(t *testing.T) {
	for operations, want := range map[string]string{
		"":          "shop: no key",
		"a b c":     "shop a, b, c: no key",
		"a b c d e": "shop a, b, c and 2 more: no key",
	} {
		d := Description{Service: "shop", Operations: strings.Fields(operations), Finding: "no key"}
		if got := d.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
