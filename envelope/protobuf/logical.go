package protobuf

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl/internal/schema/protobuf"
)

// The tags of the fields of Timestamp and Duration.
const (
	secondsTag = 1<<3 | uint64(protowire.VarintType)
	nanosTag   = 2<<3 | uint64(protowire.VarintType)
)

// A timeType is Timestamp or Duration.
type timeType struct {
	name protoreflect.Name
	protobuf.TimeRange
}

// newTimeType returns nil for any other message.
func newTimeType(d protoreflect.MessageDescriptor) *timeType {
	if allowed, ok := protobuf.TimeRangeOf(d); ok {
		return &timeType{d.Name(), allowed}
	}
	return nil
}

// time checks the seconds and nanos that a message starts with. It returns failed, or the
// place of the first other tag, or end.
func (c *checker) time(t *timeType, begin, end int) int {
	var seconds, nanos int64
	at := begin
	for at < end {
		tag, after := uint64(c.data[at]), at+1
		if tag >= 0x80 {
			tag, after = c.varint(at, end)
		}
		if tag != secondsTag && tag != nanosTag {
			break
		}
		var v uint64
		if v, at = c.varint(after, end); at == failed {
			return failed
		}
		if tag == secondsTag {
			seconds = int64(v)
		} else {
			nanos = int64(v)
		}
	}
	switch {
	case seconds < t.MinSeconds || seconds > t.MaxSeconds:
		return c.forbid(begin, "seconds of a %s are out of range, want %d to %d", t.name, t.MinSeconds, t.MaxSeconds)
	case nanos < t.MinNanos || nanos > protobuf.MaxNanos:
		return c.forbid(begin, "nanos of a %s are out of range, want %d to %d", t.name, t.MinNanos, protobuf.MaxNanos)
	case t.MinNanos < 0 && (seconds < 0 && nanos > 0 || seconds > 0 && nanos < 0):
		return c.forbid(begin, "seconds and nanos of a %s have different signs", t.name)
	}
	return at
}

// forbid is fail for a well-formed value. The message omits the value, which may be private.
func (c *checker) forbid(at int, format string, args ...any) int {
	c.fail(at, format, args...)
	c.fault.Logical = true
	return failed
}
