package resolution

import (
	"encoding/binary"
	"strconv"

	"github.com/evctl/evctl/envelope/fault"
	"github.com/evctl/evctl/internal/schema/avro"
)

// Check returns the first value that the reader cannot read, or nil without allocating.
// The caller must have checked that data are a datum of the writer's type.
func (p *Plan) Check(data []byte) *fault.Fault {
	if p.root == nil {
		return nil
	}
	c := cursor{data: data}
	return c.value(p.root)
}

type cursor struct {
	data []byte
	at   int
}

func (c *cursor) long() int {
	n, size := binary.Varint(c.data[c.at:])
	c.at += size
	return int(n)
}

func (c *cursor) sized() []byte {
	size := c.long()
	c.at += size
	return c.data[c.at-size : c.at]
}

func (c *cursor) value(s *step) (found *fault.Fault) {
	if s.idle {
		return nil
	}
	if s.refusal != "" {
		return fault.New(c.at, "%s", s.refusal)
	}
	start := c.at
	switch s.written.Kind {
	case avro.Boolean:
		c.at++
	case avro.Int, avro.Long:
		c.long()
	case avro.Float:
		c.at += 4
	case avro.Double:
		c.at += 8
	case avro.Fixed:
		c.at += s.written.Size
	case avro.Bytes, avro.String:
		c.sized()
	case avro.Enum, avro.Union:
		return c.value(s.parts[c.long()])
	case avro.Record:
		return c.record(s)
	default:
		return c.blocks(s)
	}
	if s.logical != nil {
		if found = s.logical.ForWriter.Check(c.data[start:c.at]); found != nil {
			found.Offset += start
		}
	}
	return found
}

func (c *cursor) record(s *step) *fault.Fault {
	for _, f := range s.fields {
		if found := c.value(f.step); found != nil {
			found.Within(f.name)
			return found
		}
	}
	return nil
}

// blocks reads an array or a map.
func (c *cursor) blocks(s *step) *fault.Fault {
	index := 0
	for count := c.long(); count != 0; count = c.long() {
		if count < 0 {
			count = -count
			c.long() // the size of the block
		}
		for range count {
			if found := c.item(s, index); found != nil {
				return found
			}
			index++
		}
	}
	return nil
}

func (c *cursor) item(s *step, index int) *fault.Fault {
	var key []byte
	isMap := s.written.Kind == avro.Map
	if isMap {
		key = c.sized()
	}
	found := c.value(s.parts[0])
	switch {
	case found == nil:
	case isMap:
		found.Within(string(key))
	default:
		found.Within(strconv.Itoa(index))
	}
	return found
}
