package frames

import (
	"encoding/binary"
	"fmt"
)

// The lengths of fields that have no bytes.
const (
	null    = -1
	unknown = -2
)

// A Field is a part of a frame on the pipe: a signed 4-byte big-endian length, and that many bytes.
type Field struct {
	Bytes   []byte // nil if the field is null or unknown
	Unknown bool
}

// Split appends the fields of a frame to a list. The fields refer to the frame's bytes.
func Split(fields []Field, frame []byte) ([]Field, error) {
	for len(frame) > 0 {
		if len(frame) < Header {
			return fields, fmt.Errorf("the frame ends in the length of field %d", len(fields)+1)
		}
		size := int(int32(binary.BigEndian.Uint32(frame)))
		frame = frame[Header:]
		switch {
		case size == null || size == unknown:
			fields = append(fields, Field{Unknown: size == unknown})
		case size < 0 || size > len(frame):
			return fields, fmt.Errorf("field %d has the length %d, want -2 to %d", len(fields)+1, size, len(frame))
		default:
			fields = append(fields, Field{Bytes: frame[:size:size]})
			frame = frame[size:]
		}
	}
	return fields, nil
}

// Append appends a frame of the given fields to b.
func Append(b []byte, fields ...string) []byte {
	size := 0
	for _, field := range fields {
		size += Header + len(field)
	}
	b = binary.BigEndian.AppendUint32(b, uint32(size))
	for _, field := range fields {
		b = binary.BigEndian.AppendUint32(b, uint32(len(field)))
		b = append(b, field...)
	}
	return b
}
