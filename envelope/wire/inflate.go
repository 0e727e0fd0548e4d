package wire

import (
	"bytes"
	"compress/zlib"
	"fmt"
	"io"
)

// Inflate returns the frame's payload, decompressed if necessary. It is an error if
// the decompressed payload exceeds limit bytes.
func (f Frame) Inflate(limit int) ([]byte, error) {
	if !f.Compressed {
		return f.Payload, nil
	}
	r, err := zlib.NewReader(bytes.NewReader(f.Payload))
	if err != nil {
		return nil, fmt.Errorf("decompress payload: %w", err)
	}
	defer r.Close()
	out, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	if err != nil {
		return nil, fmt.Errorf("decompress payload: %w", err)
	}
	if len(out) > limit {
		return nil, fmt.Errorf("decompress payload: size exceeds the limit of %d bytes", limit)
	}
	return out, nil
}
