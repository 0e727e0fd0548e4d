package textenc

import (
	"bufio"
	"encoding/binary"
	"io"
)

// HasWideMark reports whether text starts with the byte order mark of UTF-16 or UTF-32.
func HasWideMark(text []byte) bool {
	start := string(text[:min(len(text), 4)])
	return start == "\x00\x00\xfe\xff" || len(start) >= 2 && (start[:2] == "\xff\xfe" || start[:2] == "\xfe\xff")
}

// NewReader converts a stream that starts with a UTF-16 byte order mark to UTF-8.
// It returns other streams as they are, and an error for UTF-32.
func NewReader(r *bufio.Reader) (io.Reader, error) {
	if first, _ := r.Peek(1); len(first) == 0 || first[0] != 0 && first[0] < 0xfe {
		return r, nil
	}
	mark, _ := r.Peek(4)
	if !HasWideMark(mark) {
		return r, nil
	}
	if isUTF32(mark) {
		return nil, errUTF32
	}
	converted := &reader{source: r, order: binary.LittleEndian}
	if mark[0] == 0xfe {
		converted.order = binary.BigEndian
	}
	_, err := r.Discard(2)
	return converted, err
}

type reader struct {
	source  *bufio.Reader
	order   binary.ByteOrder
	pending []byte // converted and not yet read
}

func (r *reader) Read(p []byte) (int, error) {
	// A character takes 2 or 4 bytes. Waiting for more would stall a live stream.
	for need := 2; len(r.pending) == 0; need += 2 {
		raw, err := r.source.Peek(max(need, r.source.Buffered()))
		text, rest := decodeUTF16(raw, r.order)
		r.pending = text
		_, _ = r.source.Discard(len(raw) - len(rest)) // these bytes are buffered
		switch {
		case len(text) > 0:
		case len(rest) >= 4, len(rest) > 0 && err == io.EOF:
			return 0, errUTF16
		case err != nil:
			return 0, err
		}
	}
	n := copy(p, r.pending)
	r.pending = r.pending[n:]
	return n, nil
}
