package records

import (
	"bufio"
	"errors"
	"fmt"
	"io"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/internal/eventjson"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// Messages returns a reader of length-delimited Protobuf messages, as protodelim
// and Java's writeDelimitedTo write them: before each its length as a varint. A
// message over limit bytes is an error, which names where it begins. Hand next to
// envelope.Stream.Records, and [MessageJSON] to Stream.JSON.
func Messages(r io.Reader, limit int) (next func() (envelope.Record, error)) {
	m := &messages{r: bufio.NewReaderSize(r, readAhead), limit: uint64(limit)}
	return m.next
}

type messages struct {
	r     *bufio.Reader
	limit uint64 // bytes of a message
	at    int64  // bytes read so far
	count int    // messages begun
	data  []byte // of the last message
}

// ReadByte counts what the length takes.
func (m *messages) ReadByte() (byte, error) {
	b, err := m.r.ReadByte()
	if err == nil {
		m.at++
	}
	return b, err
}

// next returns io.EOF behind the last message.
func (m *messages) next() (envelope.Record, error) {
	if _, err := m.r.Peek(1); err != nil {
		return envelope.Record{}, err
	}
	m.count++
	start := m.at
	size, err := length(m)
	if err == nil && size > m.limit {
		err = fmt.Errorf("length of %d bytes exceeds the limit of %d", size, m.limit)
	}
	if err == nil {
		m.data = append(m.data[:0], make([]byte, size)...)
		_, err = io.ReadFull(m.r, m.data)
	}
	if err != nil {
		return envelope.Record{}, fmt.Errorf("message %d, at byte %d: %w", m.count, start, whole(err))
	}
	m.at += int64(size)
	return envelope.Record{Text: m.data, Line: m.count, Offset: start, Next: m.at, Last: m.r.Buffered() == 0}, nil
}

// length reads a varint of 64 bits at most.
func length(r io.ByteReader) (n uint64, err error) {
	for shift := 0; ; shift += 7 {
		b, err := r.ReadByte()
		switch {
		case err != nil:
			return 0, err
		case shift == 63 && b > 1:
			return 0, errors.New("length prefix is not a valid 64-bit varint")
		case b < 0x80:
			return n | uint64(b)<<shift, nil
		}
		n |= uint64(b&0x7f) << shift
	}
}

// MessageJSON returns what makes an event of a message whose fields are named as
// the envelope's. It is the message's ProtoJSON under the names of the .proto
// file, but for what the envelope has other forms for: whole numbers are numbers,
// occurred_at is cut to milliseconds, other times have three digits of a second at least,
// and a payload of bytes or text that
// is an object of JSON is that object. A field that is not set, or zero where
// Protobuf does not tell, is left out, as is one that the type does not declare.
func MessageJSON(of protobuf.Message) func(data []byte) ([]byte, error) {
	return eventjson.Message(of)
}
