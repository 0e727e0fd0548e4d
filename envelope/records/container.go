package records

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/evctl/evctl/envelope/internal/eventjson"
	"github.com/evctl/evctl/internal/schema/avro"
)

// The limits of an Avro container, in bytes but for the last.
const (
	maxHeader  = 20 << 20
	maxBlock   = 64 << 20 // as stored, and unpacked
	maxEntries = 1000     // of the header's metadata
)

// A container reads an Avro object container file as lines of JSON, one a
// record. It holds one block.
type container struct {
	r      *bufio.Reader
	schema *avro.Type
	unpack codec
	sync   [16]byte

	blocks int    // read so far
	left   int    // records of the block that were not read yet
	data   []byte // of them
	line   []byte // JSON that the caller has not taken yet
	room   []byte // that line is a part of
}

// Avro reads an uncompressed object container of any schema as one line of JSON for each
// datum. Binary has an entry for each field of a record, or else one for the empty name,
// that tells whether the field's strings are bytes in base64.
func Avro(r *bufio.Reader) (lines io.Reader, binary map[string]bool, err error) {
	c, err := openContainer(r)
	if err != nil {
		return nil, nil, fmt.Errorf("avro: %w", err)
	}
	root := notNull(c.schema)
	binary = map[string]bool{}
	if root.Kind != avro.Record {
		binary[""] = holdsBytes(root)
	}
	for _, f := range root.Fields {
		binary[f.Name] = holdsBytes(f.Type)
	}
	return named{c, "avro"}, binary, nil
}

// notNull returns the first branch of a union that is not null, and any other type as it is.
func notNull(t *avro.Type) *avro.Type {
	for _, branch := range t.Branches {
		if branch.Kind != avro.Null {
			return branch
		}
	}
	return t
}

func holdsBytes(t *avro.Type) bool {
	if t = notNull(t); t.Kind == avro.Map {
		t = notNull(t.Items)
	}
	return t.Kind == avro.Bytes
}

// Read gives out the lines.
func (c *container) Read(p []byte) (int, error) {
	for len(c.line) == 0 {
		if err := c.next(); err != nil {
			return 0, err
		}
	}
	n := copy(p, c.line)
	c.line = c.line[n:]
	return n, nil
}

// next makes a line of the next record. It returns io.EOF behind the last.
func (c *container) next() error {
	for c.left == 0 {
		if err := c.block(); err != nil {
			return err
		}
	}
	line, rest, err := eventjson.AppendRow(c.room[:0], c.data, c.schema)
	if err != nil {
		return fmt.Errorf("block %d, with %d records remaining: %w", c.blocks, c.left, err)
	}
	c.room = append(line, '\n')
	c.line, c.data = c.room, rest
	if c.left--; c.left == 0 && len(c.data) > 0 {
		return fmt.Errorf("block %d: %d extra bytes after the last record", c.blocks, len(c.data))
	}
	return nil
}

// block reads the next block: a count, a size, the data, the sync marker.
func (c *container) block() error {
	if _, err := c.r.Peek(1); err != nil {
		return err // io.EOF behind the last
	}
	c.blocks++
	count, err := binary.ReadVarint(c.r)
	var size int64
	if err == nil {
		size, err = binary.ReadVarint(c.r)
	}
	if err != nil {
		return fmt.Errorf("block %d: %w", c.blocks, whole(err))
	}
	if size < 0 || size > maxBlock {
		return fmt.Errorf("block %d: size of %d bytes is invalid or exceeds the limit of %d", c.blocks, size, maxBlock)
	}
	stored, err := readAll(c.r, int(size))
	var sync [16]byte
	if err == nil {
		_, err = io.ReadFull(c.r, sync[:])
	}
	if err != nil {
		return fmt.Errorf("block %d: %w", c.blocks, whole(err))
	}
	if sync != c.sync {
		return fmt.Errorf("block %d: sync marker does not match the file header", c.blocks)
	}
	if c.data, err = c.unpack(stored); err != nil {
		return fmt.Errorf("block %d: %w", c.blocks, err)
	}
	if count < 0 || count > int64(len(c.data)) {
		return fmt.Errorf("block %d: invalid record count %d for %d bytes", c.blocks, count, len(c.data))
	}
	c.left = int(count)
	return nil
}
