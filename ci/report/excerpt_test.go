package report

import (
	"testing"

	"github.com/evctl/evctl"
)

func TestBinaryFileHasNoExcerpt(t *testing.T) {
	for text, want := range map[string]bool{"\x1f\x8b\x08\x00\ngzip": false, "a\x00\ntext": true, "caf\xe9\ntext": true} {
		e := excerpts{source: func(string) ([]byte, error) { return []byte(text), nil }}
		if _, _, got := e.at(evctl.Position{File: "events", Line: 2, Column: 1}); got != want {
			t.Errorf("%q has an excerpt: %v", text, got)
		}
	}
}
