package serve

import (
	"bufio"
	"bytes"
	"encoding/binary"

	"github.com/evctl/evctl/internal/syntax/frames"
)

// framed is the protocol of frames.
type framed struct {
	r frames.Reader
	w *bufio.Writer
}

func (f *framed) next() (event []byte, size int, err error) { return f.r.Next() }

func (f *framed) valid() error {
	_, err := f.w.WriteString("\x00\x00\x00\x00")
	return err
}

func (f *framed) answer(value any) error {
	var text bytes.Buffer
	if err := encode(&text, value); err != nil {
		return err
	}
	text.Truncate(text.Len() - len("\n"))
	head := binary.BigEndian.AppendUint32(f.w.AvailableBuffer(), uint32(text.Len()))
	if _, err := f.w.Write(head); err != nil {
		return err
	}
	_, err := text.WriteTo(f.w)
	return err
}
