package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
)

// MaxIndexes is the maximum nesting depth of the message that a frame names.
const MaxIndexes = 32

var errIndexes = errors.New("unexpected end of data")

// Indexes reads the message indexes at the start of a Protobuf payload, and returns
// them with the remaining bytes. They are the message's position in the file, then in
// each enclosing message. The indexes are zigzag varints. Plain varints, which old
// clients wrote, are accepted if zigzag decoding gives no valid index.
func Indexes(payload []byte) (indexes []int, rest []byte, err error) {
	indexes, rest, err = readIndexes(payload, binary.Varint)
	if err == nil {
		return indexes, rest, nil
	}
	if plain, after, plainErr := readIndexes(payload, plainVarint); plainErr == nil {
		return plain, after, nil
	}
	return nil, nil, fmt.Errorf("the record has no valid message indexes after the schema id (%w); use a serializer that writes them, or add a zero byte for the file's first message", err)
}

func plainVarint(b []byte) (int64, int) {
	v, n := binary.Uvarint(b)
	return int64(v), n
}

func readIndexes(payload []byte, read func([]byte) (int64, int)) ([]int, []byte, error) {
	count, n := read(payload)
	if n <= 0 {
		return nil, nil, errIndexes
	}
	payload = payload[n:]
	switch {
	case count == 0:
		return []int{0}, payload, nil
	case count < 0 || count > MaxIndexes:
		return nil, nil, fmt.Errorf("the count is %d, want 1 to %d", count, MaxIndexes)
	}
	indexes := make([]int, count)
	for i := range indexes {
		index, n := read(payload)
		if n <= 0 {
			return nil, nil, errIndexes
		}
		if index < 0 || index > 1<<20 {
			return nil, nil, fmt.Errorf("invalid index %d", index)
		}
		indexes[i], payload = int(index), payload[n:]
	}
	return indexes, payload, nil
}

// Rank reads the varint that starts a Protobuf payload after a Glue header, and
// returns it with the remaining bytes. It is the message's position among all messages
// of the file, including nested ones, sorted by full name.
func Rank(payload []byte) (rank int, rest []byte, err error) {
	v, n := binary.Uvarint(payload)
	if n <= 0 || v > math.MaxInt32 {
		return 0, nil, errors.New("message index: not a valid 31-bit varint")
	}
	return int(v), payload[n:], nil
}
