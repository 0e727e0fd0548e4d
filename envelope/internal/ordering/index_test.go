package ordering

import (
	"math/rand/v2"
	"testing"
)

// An index finds what a map finds: few homes make long chains.
func TestIndexIsAMap(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	keys := make([]Digest, 1<<10)
	for i := range keys {
		keys[i] = Digest{random.Uint64N(64) << 36, uint64(i)}
	}
	keyOf := func(number uint32) Digest { return keys[number] }
	var x index
	want := map[uint32]bool{}
	for step := range 20_000 {
		number := random.Uint32N(uint32(len(keys)))
		held, ok := x.find(keys[number], keyOf)
		if ok != want[number] || ok && held != number {
			t.Fatalf("step %d: find %d: got %d, %v, want %v", step, number, held, ok, want[number])
		}
		if !ok {
			x.add(number, keys[number], keyOf)
			x.add(number+uint32(len(keys)), keys[number], keyOf) // its key is there
			want[number] = true
		}
		if x.used != len(want) {
			t.Fatalf("step %d: %d used, %d held", step, x.used, len(want))
		}
	}
}
