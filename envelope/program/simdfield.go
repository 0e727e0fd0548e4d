package program

import (
	"math"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// vector is the number of bytes that scanFieldsAVX2 looks at in one instruction.
const vector = 32

// A simdField is the key and the quick check of a member, laid out for the vector
// instructions of scanFieldsAVX2. It may accept less than the schema does, never more.
type simdField struct {
	key     [vector]byte
	keyBits uint32 // one for each byte of the key
	kind    uint8
	words   uint8 // those allowed of true, false and null
	zero    bool  // see quick
	keySize int

	asciiTemplate        // of a text
	names         *table // of a list
	digits        [2]int // of a positive and of a negative integer, at most
}

// The kinds of strings that a simdField reads, if any.
const (
	fieldRun = iota + 1 // an asciiTemplate without a head
	fieldHead
	fieldList
)

// The words of a simdField.
const (
	wordTrue = 1 << iota
	wordFalse
	wordNull
)

func newSIMDField(k key, q quick) simdField {
	if k.size == 0 || k.size > vector {
		return simdField{keyBits: 1} // no name begins with a zero
	}
	l := simdField{keyBits: math.MaxUint32 >> (vector - k.size), keySize: k.size, words: q.words, zero: q.zero, digits: [2]int{q.digits, q.below}}
	copy(l.key[:], k.text)
	switch {
	case q.names != nil:
		l.kind, l.names = fieldList, q.names
	case q.asciiTemplate != nil:
		l.kind, l.asciiTemplate = fieldRun, *q.asciiTemplate
		if l.headSize > 0 {
			l.kind = fieldHead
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

// reach bounds the bytes that scanFieldsAVX2 loads from the beginning of a member on: key,
// space and quote, head, the first vector of a run, and the comma.
const reach = vector + 2 + maxFixed + vector + 1

// A tail is a copy of the end of a text with zeros behind it, which no simdField
// accepts. scanFieldsAVX2 goes on there, so that it loads no byte beyond the text.
type tail [2 * reach]byte

func (t *tail) set(text []byte) {
	n := min(len(text), reach)
	copy(t[reach-n:reach], text[len(text)-n:])
}
