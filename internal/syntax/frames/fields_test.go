package frames

import (
	"bytes"
	"encoding/binary"
	"testing"
)

// A frame that is accepted is exactly its fields, and any text survives Append and Split.
func FuzzSplit(f *testing.F) {
	for _, seed := range []string{"", "\x00", "\x00\x00\x00\x00", "\xff\xff\xff\xff\xff\xff\xff\xfe", "\xff\xff\xff\xfd", "\x00\x00\x00\x02a", "\x00\x00\x00\x01a\x7f\xff\xff\xff"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		fields, err := Split(nil, frame)
		var joined []byte
		for _, field := range fields {
			size := len(field.Bytes)
			if field.Unknown {
				size = unknown
			} else if field.Bytes == nil {
				size = null
			}
			joined = append(binary.BigEndian.AppendUint32(joined, uint32(size)), field.Bytes...)
		}
		if !bytes.HasPrefix(frame, joined) || (err == nil) != (len(joined) == len(frame)) {
			t.Fatalf("%q has the fields %q, and the error %v", frame, joined, err)
		}

		written := Append(nil, string(frame), "")
		fields, err = Split(nil, written[Header:])
		isWhole := int(binary.BigEndian.Uint32(written)) == len(written)-Header
		if err != nil || !isWhole || len(fields) != 2 || !bytes.Equal(fields[0].Bytes, frame) || fields[1].Bytes == nil {
			t.Fatalf("%q is read as %v, %v", written, fields, err)
		}
	})
}
