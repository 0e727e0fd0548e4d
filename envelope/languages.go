//go:build !evctl_json_only

package envelope

import (
	"context"
	"fmt"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/avro"
	"github.com/evctl/evctl/envelope/fault"
	"github.com/evctl/evctl/envelope/protobuf"
	"github.com/evctl/evctl/envelope/wire"
	protofile "github.com/evctl/evctl/internal/schema/protobuf"
)

// compileBinary prepares a schema in Avro or Protobuf.
func compileBinary(schema *evctl.Schema) (*codec, error) {
	if schema.Format == evctl.Avro {
		p, err := avro.Compile(schema)
		if err != nil {
			return nil, err
		}
		check := func(data []byte, _ bool) *fault.Fault { return p.Check(data) }
		return &codec{check: check, fingerprint: wire.Fingerprint(p.Canonical())}, nil
	}
	c, err := compileMessage(schema)
	if err == nil {
		c.selected = messageSelector(schema)
	}
	return c, err
}

// messageSelector returns codec.selected for a .proto file. It compiles each message
// when a record first selects it.
func messageSelector(schema *evctl.Schema) func(wire.Format, []byte) (*codec, []byte, error) {
	parse := sync.OnceValues(func() (*protofile.File, error) { return protofile.Compile(context.Background(), schema) })
	var codecs sync.Map // by message name
	return func(format wire.Format, data []byte) (*codec, []byte, error) {
		file, err := parse()
		if err != nil {
			return nil, nil, err
		}
		name, rest, err := selectMessage(file, format, data)
		if err != nil {
			return nil, nil, err
		}
		if c, ok := codecs.Load(name); ok {
			return c.(*codec), rest, nil
		}
		one := *schema
		one.Message = name
		c, err := compileMessage(&one)
		if err == nil {
			codecs.Store(name, c)
		}
		return c, rest, err
	}
}

func selectMessage(file *protofile.File, format wire.Format, data []byte) (name string, rest []byte, err error) {
	if format == wire.Glue {
		rank, rest, err := wire.Rank(data)
		if err != nil {
			return "", nil, err
		}
		if all := protofile.Ranked(file.Messages()); rank < len(all) {
			return string(all[rank].FullName()), rest, nil
		}
		return "", nil, fmt.Errorf("message index %d selects no message of the .proto file", rank)
	}
	indexes, rest, err := wire.Indexes(data)
	if err != nil {
		return "", nil, err
	}
	if message, ok := file.At(indexes); ok {
		return string(message.FullName()), rest, nil
	}
	return "", nil, fmt.Errorf("message indexes %v select no message of the .proto file", indexes)
}

func compileMessage(schema *evctl.Schema) (*codec, error) {
	p, err := protobuf.Compile(context.Background(), schema) // it does no I/O: the schema holds its imports
	if err != nil {
		return nil, err
	}
	check := func(data []byte, reads bool) *fault.Fault {
		if reads {
			return p.Check(data, protobuf.Reader)
		}
		return p.Check(data, protobuf.Writer)
	}
	return &codec{check: check, indexes: p.Indexes(), rank: p.Rank()}, nil
}
