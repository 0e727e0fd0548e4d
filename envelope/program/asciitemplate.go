package program

import "math"

// An asciiTemplate describes strings of plain ASCII: a head, each byte of which is of
// its own set, and a run of bytes of one class. Most patterns of identifiers are
// one: ^acc_[0-9a-z]+$, a UUID, any text.
type asciiTemplate struct {
	head        []headBlock
	headSize    int
	class       class
	least, most int // bytes in all
}

// A headBlock gives each byte of a vector three ranges. A byte is outside one
// if, with the bias added, it is above the top as a signed number.
type headBlock [3]struct{ bias, top [vector]byte }

// A class is a set of ASCII bytes: by low nibble, a bit for each high one, so
// that two byte shuffles look up a whole vector.
type class [16]byte

// plainClass is what a string holds without an escape.
func plainClass() (c class) {
	for i := range c {
		c[i] = 0xfc // from the space on
	}
	c['"'&15] &^= 1 << ('"' >> 4)
	c['\\'&15] &^= 1 << ('\\' >> 4)
	return c
}

func classOf(set *[256]bool) (c class) {
	for b := range 128 {
		if set[b] {
			c[b&15] |= 1 << (b >> 4)
		}
	}
	return c
}

// trace returns an asciiTemplate of texts that the automaton accepts, perhaps not of
// all. The sets lead from the beginning to the state, see lead.
func (d *dfa) trace(sets []*[256]bool, state int) *asciiTemplate {
	s := &asciiTemplate{least: len(sets), most: len(sets)}
	if set, more := d.repeats(state); more > 0 {
		s.class, s.most = classOf(set), s.least+more
		for len(sets) > 0 && *sets[len(sets)-1] == *set {
			sets = sets[:len(sets)-1]
		}
	}
	s.headSize = len(sets)
	for at := 0; at < len(sets); at += vector {
		s.head = append(s.head, newHeadBlock(sets[at:]))
	}
	return s
}

// repeats returns the bytes with which an accepted text may go on from its
// state, and how many of them leave it accepted.
func (d *dfa) repeats(state int) (set *[256]bool, times int) {
	for ; times < maxFixed; times++ {
		by, next := d.only(state)
		if by == nil || !d.accept[next>>d.shift] || set != nil && *by != *set {
			break
		}
		if next == state {
			return by, math.MaxInt - maxFixed
		}
		set, state = by, next
	}
	return set, times
}

// newHeadBlock lets any byte pass beyond the sets. Of a set with more than three
// ranges it takes the first.
func newHeadBlock(sets []*[256]bool) (b headBlock) {
	for i := range vector {
		ranges := [][2]int{{0, 255}}
		if i < len(sets) {
			ranges = rangesOf(sets[i])
		}
		for k := range b {
			r := ranges[min(k, len(ranges)-1)]
			b[k].bias[i], b[k].top[i] = byte(0x80-r[0]), byte(0x80+r[1]-r[0])
		}
	}
	return b
}
