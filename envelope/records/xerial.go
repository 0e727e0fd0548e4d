package records

import (
	"bufio"
	"encoding/binary"
	"fmt"

	"github.com/klauspost/compress/snappy"
)

// A xerial reads the stream of snappy-java: a header of 16 bytes, then blocks that each
// follow their size. Streams may be concatenated.
type xerial struct {
	r          *bufio.Reader
	room, left []byte
}

func (x *xerial) Read(p []byte) (int, error) {
	for len(x.left) == 0 {
		if err := x.block(); err != nil {
			return 0, err
		}
	}
	n := copy(p, x.left)
	x.left = x.left[n:]
	return n, nil
}

func (x *xerial) block() error {
	if begins(x.r, xerialMagic) {
		_, err := x.r.Discard(16)
		return whole(err)
	}
	var size uint32
	if err := binary.Read(x.r, binary.BigEndian, &size); err != nil {
		return err // io.EOF behind the last block
	}
	packed, err := readAll(x.r, int(min(size, maxBlock)))
	if err != nil {
		return err
	}
	if n, _ := snappy.DecodedLen(packed); n > maxBlock || size > maxBlock {
		return fmt.Errorf("a block exceeds the limit of %d bytes", maxBlock)
	}
	x.room, err = snappy.Decode(x.room[:cap(x.room)], packed)
	x.left = x.room
	return err
}
