package envelope

import (
	"cmp"

	"github.com/evctl/evctl/envelope/internal/framing"
)

// A frame is the text of one event in a stream, with what its record says about it.
type frame struct {
	framing.Frame
	next int64 // offset behind it, if that is not Offset + Size

	outside  bool   // see Record.Outside
	unplaced bool   // see Record.Unplaced
	origin   string // see Record.Origin

	header *wireHeader   // what stood before the text; nil if nothing did
	reader *recordReader // for Record.Topic; nil without one
}

// end returns the offset behind the frame.
func (f *frame) end() int64 { return cmp.Or(f.next, f.Offset+int64(f.Size)) }

// frameReader returns a function that reads the next event into an empty frame.
func frameReader(from *framing.Framer) func(*frame) error {
	return func(f *frame) error { return from.Read(&f.Frame) }
}
