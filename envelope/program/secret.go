package program

import (
	"math/bits"
	"math/rand/v2"
	"sync"
)

// A Secret keys hashes, so that whoever writes events cannot choose texts that
// collide. It is no cryptographic hash: its sums must not leave the process.
type Secret struct{ a, b, c uint64 }

// drawn holds the secret once it is asked for: nothing runs before main.
var drawn struct {
	once   sync.Once
	secret Secret
}

// ProcessSecret returns the secret by which all Machines hash.
func ProcessSecret() *Secret {
	drawn.once.Do(func() { drawn.secret = Secret{rand.Uint64(), rand.Uint64(), rand.Uint64()} })
	return &drawn.secret
}

// Sum hashes a text that comes behind another, whose sum the seed is; the first
// has the seed 0. It folds wide products, as wyhash does: package maphash cannot
// be chained, and a call of it takes longer than most values of events do. Sum may
// load the text up to its capacity.
func (s *Secret) Sum(seed uint64, text []byte) uint64 {
	size, i := len(text), 0
	for ; i+16 < size; i += 16 {
		block := (*[16]byte)(text[i : i+16])
		seed = s.fold(word(block[:], 0), word(block[:], 8)^seed)
	}
	var last *[16]byte
	if i+16 <= cap(text) {
		last = (*[16]byte)(text[i : i+16])
	} else {
		last = new([16]byte)
		copy(last[:], text[i:])
	}
	keep := leading[16-(size-i):][:16]
	return s.fold(s.fold(word(last[:], 0)&word(keep, 0), word(last[:], 8)&word(keep, 8)^seed), s.c^uint64(size))
}

// Sum128 is two sums at once that have nothing to do with each other, each behind
// its own seed.
func (s *Secret) Sum128(high, low uint64, text []byte) (uint64, uint64) {
	size := uint64(len(text))
	for ; len(text) > 16; text = text[16:] {
		x, y := word(text, 0), word(text, 8)
		high, low = s.fold(x, y^high), s.fold(y^s.c, x^low)
	}
	keep := leading[16-len(text):][:16]
	if cap(text) < 16 {
		text = append(make([]byte, 0, 16), text...)
	}
	x, y := word(text[:16], 0)&word(keep, 0), word(text[:16], 8)&word(keep, 8)
	return s.fold(s.fold(x, y^high), s.c^size), s.fold(s.fold(y^s.c, x^low), s.c^size)
}

// leading, read at 16-n, keeps n bytes.
var leading = [32]byte{255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255}

func (s *Secret) fold(x, y uint64) uint64 {
	high, low := bits.Mul64(x^s.a, y^s.b)
	return high ^ low
}
