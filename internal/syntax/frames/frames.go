// Package frames reads the frames of evctl serve: a 4-byte big-endian length, and that many bytes.
package frames

import (
	"bufio"
	"encoding/binary"
	"io"
)

// Header is the size of a length, in bytes.
const Header = 4

// A Reader reads frames. It holds no more of one than Limit, or than the buffer of From.
type Reader struct {
	From  *bufio.Reader
	Limit int

	buf []byte
}

// Next returns a frame's bytes, valid until the next call, and its size. Of a frame above the
// limit it may return only a part.
func (r *Reader) Next() (frame []byte, size int, err error) {
	head, err := r.From.Peek(Header)
	if err != nil {
		return nil, 0, err
	}
	size = int(binary.BigEndian.Uint32(head))
	r.From.Discard(Header)
	if size <= r.From.Size() {
		if frame, err = r.From.Peek(size); err != nil {
			return nil, 0, err
		}
		r.From.Discard(size) // frame stays where it is until more is read
		return frame, size, nil
	}
	r.buf = r.buf[:0]
	for left := size; left > 0; { // grows as bytes come, not as the length says
		chunk, err := r.From.Peek(min(left, r.From.Size()))
		if err != nil {
			return nil, 0, err
		}
		r.buf = append(r.buf, chunk[:min(len(chunk), r.Limit-len(r.buf))]...)
		r.From.Discard(len(chunk))
		left -= len(chunk)
	}
	return r.buf, size, nil
}

// Answering reads requests, and first sends the answers that are due. Requests that arrive
// together are thus answered in one write.
type Answering struct {
	Requests io.Reader
	Answers  *bufio.Writer
}

func (a Answering) Read(p []byte) (int, error) {
	if err := a.Answers.Flush(); err != nil {
		return 0, err
	}
	return a.Requests.Read(p)
}
