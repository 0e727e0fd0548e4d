package dashboard

import (
	"strings"
	"testing"
)

func TestOnlyLongWordsAreCutIntoPieces(t *testing.T) {
	for _, want := range []string{"", "api.yaml changed", "record io.|quarkus.|sample.|schema.|Fight. Fix a/b"} {
		if got := strings.Join(pieces(strings.ReplaceAll(want, "|", "")), "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
