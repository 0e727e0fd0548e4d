package avro

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/big"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/schema/avro"
)

// The kinds of the logical types that forbid some values of their underlying type.
// A uuid in a fixed is not among them: any 16 bytes are one.
const (
	uuidKind = avro.Fixed + 1 + iota
	timeKind
	decimalKind
)

// restrict gives a node the kind of its logical type, if that type forbids values.
func (n *node) restrict(logical avro.Logical) {
	switch {
	case logical.Name == "uuid" && n.kind == avro.String:
		n.kind = uuidKind
	case logical.Name == "time-millis":
		n.kind, n.day = timeKind, int64(24*time.Hour/time.Millisecond)
	case logical.Name == "time-micros":
		n.kind, n.day = timeKind, int64(24*time.Hour/time.Microsecond)
	case logical.Name == "decimal":
		n.kind, n.digits = decimalKind, newPrecision(logical.Precision)
	}
}

// forbid is fail for a value of a logical type. The message omits the value, which may be private.
func (c *checker) forbid(at int, format string, args ...any) int {
	c.fail(at, format, args...)
	c.fault.Logical = true
	return failed
}

func (c *checker) uuid(at int) int {
	begin, end := c.sized(at)
	if end == failed || isUUID(c.data[begin:end]) {
		return end
	}
	return c.forbid(at, "string of %d bytes is not a valid uuid, want hexadecimal digits in groups of 8-4-4-4-12", end-begin)
}

const uuidSize = 36

func isUUID(s []byte) bool {
	if len(s) != uuidSize || s[8] != '-' || s[13] != '-' || s[18] != '-' || s[23] != '-' {
		return false
	}
	le := binary.LittleEndian
	second := uint64(le.Uint32(s[9:]))<<32 | uint64(le.Uint32(s[14:]))
	third := uint64(le.Uint32(s[19:]))<<32 | uint64(le.Uint32(s[24:]))
	return hexDigits(le.Uint64(s))&hexDigits(second)&hexDigits(third)&hexDigits(le.Uint64(s[28:])) == 0x80*eachByte
}

const eachByte = 0x0101010101010101

// hexDigits returns 0x80 in every byte only if all bytes of a word are hexadecimal digits.
// Adding 0x80-c to an ASCII byte sets its high bit if the byte is at least c.
func hexDigits(word uint64) uint64 {
	lower := word | 0x20*eachByte
	digits := (word + (0x80-'0')*eachByte) &^ (word + (0x7f-'9')*eachByte)
	letters := (lower + (0x80-'a')*eachByte) &^ (lower + (0x7f-'f')*eachByte)
	return (digits | letters) &^ word & (0x80 * eachByte)
}

func (c *checker) time(n *node, at int) int {
	v, end := c.long(at)
	if end == failed || 0 <= v && v < n.day {
		return end
	}
	return c.forbid(at, "time of day is out of range, want 0 to %d", n.day-1)
}

func (c *checker) decimal(n *node, at int) int {
	var begin, end int
	if isFixed := n.size > 0; isFixed {
		begin, end = at, c.skip(n, at, n.size)
	} else {
		begin, end = c.sized(at)
	}
	switch {
	case end == failed:
		return failed
	case end == begin:
		return c.forbid(at, "decimal has no bytes, want at least one")
	case !n.digits.holds(c.data[begin:end]):
		return c.forbid(at, "decimal has more digits than its precision of %d", n.digits.count)
	}
	return end
}

// A precision bounds the unscaled value of a decimal.
type precision struct {
	count int // of digits
	roomy int // any number of up to so many bytes fits
	// bounds returns the extreme values, without bytes that only hold the sign. They are
	// computed when a value is as long, because a schema may declare any precision.
	bounds func() (lowest, highest []byte)
}

func newPrecision(count int) *precision {
	bounds := func() (lowest, highest []byte) {
		power := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(count)), nil)
		highest = new(big.Int).Sub(power, big.NewInt(1)).Bytes()
		lowest = new(big.Int).Sub(power, big.NewInt(2)).Bytes()
		for i := range lowest {
			lowest[i] = ^lowest[i] // -x is the complement of x-1
		}
		return lowest, highest
	}
	return &precision{count, int(float64(count) * math.Log2(10) / 8), sync.OnceValues(bounds)}
}

// holds reports whether a big-endian number in two's complement fits.
func (p *precision) holds(number []byte) bool {
	sign := byte(int8(number[0]) >> 7)
	for len(number) > 0 && number[0] == sign {
		number = number[1:]
	}
	if len(number) <= p.roomy {
		return true
	}
	lowest, highest := p.bounds()
	switch {
	case len(number) != len(highest):
		return len(number) < len(highest)
	case sign == 0:
		return bytes.Compare(number, highest) <= 0
	}
	return bytes.Compare(number, lowest) >= 0
}
