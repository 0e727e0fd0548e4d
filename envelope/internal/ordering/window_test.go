package ordering

import (
	"math"
	"math/rand/v2"
	"testing"
)

// A window finds what a list of the last events holds, while it grows, goes round,
// and its numbers do: few buckets in use make long chains.
func TestWindowIsAList(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, size := range []int{1, 2, 7, 100, 300} {
		for _, number := range []uint32{0, math.MaxUint32, math.MaxUint32 - 50, math.MaxUint32 - 1000} {
			w, added, last := window{size: size, number: number}, 0, map[Digest]int{}
			for range 10_000 {
				key := random.Uint64N(uint64(3 * size))
				id := Digest{key % 37, key}
				line, seen := last[id]
				got := w.find(byID, id)
				if want := seen && added-line < size; (got != nil) != want || want && got.line != line {
					t.Fatalf("size %d from %d: after %d events got %+v for that of line %d", size, number, added, got, line)
				}
				if got == nil {
					added++
					last[id] = added
					w.add(&Stamp{ID: id, Line: added}, int64(added))
				}
			}
		}
	}
}
