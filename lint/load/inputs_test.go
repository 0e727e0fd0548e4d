package load

import (
	"slices"
	"testing"
)

func TestLocalFolders(t *testing.T) {
	for text, want := range map[string][]string{
		"module a.example\ngo 1.24\nrequire b.example v1.0.0\n": nil,
		"replace a.example => b.example v1.0.0\n":               nil,
		"replace a.example => ../a // a fork\r\n":               {"../a"},
		"replace (\n\ta.example v1.0.0 => \"/my code\"\n)\n":    {"/my code"},
		"use ./a\nuse (\n\t.\n\ttools // no dot\n)\n":           {"./a", ".", "tools"},
	} {
		if got := localFolders([]byte(text)); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
