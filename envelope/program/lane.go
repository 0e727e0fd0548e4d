package program

import (
	"math"

	"github.com/evctl/evctl/internal/jsondoc"
)

// vector is the number of bytes that skim looks at in one instruction.
const vector = 32

// A lane is a member as skim reads it: what key and quick say, laid out for vector
// instructions. It may accept less than the schema does, never more.
type lane struct {
	key     [vector]byte
	keyBits uint32 // one for each byte of the key
	kind    uint8
	words   uint8 // those allowed of true, false and null
	zero    bool  // see quick
	keySize int

	stencil        // of a text
	names   *table // of a list
	digits  [2]int // of a positive and of a negative integer, at most
}

// The kinds of strings that a lane reads, if any.
const (
	laneRun = iota + 1 // a stencil without a head
	laneHead
	laneList
)

// The words of a lane.
const (
	wordTrue = 1 << iota
	wordFalse
	wordNull
)

func newLane(k key, q quick) lane {
	if k.size == 0 || k.size > vector {
		return lane{keyBits: 1} // no name begins with a zero
	}
	l := lane{keyBits: math.MaxUint32 >> (vector - k.size), keySize: k.size, words: q.words, zero: q.zero, digits: [2]int{q.digits, q.below}}
	copy(l.key[:], k.text)
	switch {
	case q.names != nil:
		l.kind, l.names = laneList, q.names
	case q.stencil != nil:
		l.kind, l.stencil = laneRun, *q.stencil
		if l.headSize > 0 {
			l.kind = laneHead
		}
		l.least, l.most = max(l.least, q.min), min(l.most, q.max)
	}
	return l
}

// words returns those that the node allows without another look.
func (n *node) words() (words uint8) {
	plainly := n.kinds &^ n.checked
	if plainly.has(jsondoc.Bool) && !n.noTrue {
		words |= wordTrue
	}
	if plainly.has(jsondoc.Bool) && !n.noFalse {
		words |= wordFalse
	}
	if plainly.has(jsondoc.Null) {
		words |= wordNull
	}
	return words
}

// reach bounds the bytes that skim loads from the beginning of a member on: key,
// space and quote, head, the first vector of a run, and the comma.
const reach = vector + 2 + maxFixed + vector + 1

// A tail is a copy of the end of a text with zeros behind it, which no lane
// accepts. Skim goes on there, so that it loads no byte beyond the text.
type tail [2 * reach]byte

func (t *tail) set(text []byte) {
	n := min(len(text), reach)
	copy(t[reach-n:reach], text[len(text)-n:])
}
