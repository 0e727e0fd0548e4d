package framing

import (
	"math/rand/v2"
	"testing"
)

// Fed byte by byte, brackets skip nothing.
func TestSkippingBytesChangesNoBrackets(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		text := []byte("{[")
		for range random.IntN(60) {
			c := byte(random.Uint32())
			if random.IntN(4) == 0 {
				c = `"""\{}[]`[c%8]
			}
			text = append(text, c)
		}
		var got, want brackets
		cut := random.IntN(len(text))
		got.feed(text[:cut])
		got.feed(text[cut:])
		for i := range text {
			want.feed(text[i : i+1])
		}
		if got.depth != want.depth || got.quoted != want.quoted || got.escape != want.escape {
			t.Fatalf("%q: got %+v, want %+v", text, got, want)
		}
	}
}
