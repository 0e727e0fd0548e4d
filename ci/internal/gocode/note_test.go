package gocode

import "testing"

// The cause may be an old evctl, so only the finding names it.
func TestNoteDoesNotBlameTheCode(t *testing.T) {
	a := analysis{broken: []string{"shop"}}
	if got, want := a.note(), "1 package was not fully analysed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
