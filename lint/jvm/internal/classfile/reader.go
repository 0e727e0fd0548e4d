package classfile

import (
	"errors"
	"iter"
)

var errTruncated = errors.New("it ends too early")

// A reader takes big-endian values from bytes. After the first error it returns zeros.
type reader struct {
	data []byte
	at   int
	err  error
}

func (r *reader) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

func (r *reader) bytes(n int) []byte {
	if n < 0 || n > len(r.data)-r.at {
		r.fail(errTruncated)
	}
	if r.err != nil {
		return nil
	}
	r.at += n
	return r.data[r.at-n : r.at]
}

func (r *reader) unsigned(size int) (n int) {
	for _, b := range r.bytes(size) {
		n = n<<8 | int(b)
	}
	return n
}

// u1, u2 and u4 read an unsigned number of that many bytes, and s2 and s4 a signed one.
func (r *reader) u1() int { return r.unsigned(1) }
func (r *reader) u2() int { return r.unsigned(2) }
func (r *reader) u4() int { return r.unsigned(4) }
func (r *reader) s2() int { return int(int16(r.u2())) }
func (r *reader) s4() int { return int(int32(r.u4())) }

// count reads the length of a table, and yields once for each entry.
func (r *reader) count() iter.Seq[int] { return r.times(r.u2()) }

// times yields n times. It stops at an error, so that a false length costs nothing.
func (r *reader) times(n int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := 0; i < n && r.err == nil && yield(i); i++ {
		}
	}
}
