//go:build !evctl_json_only

package envelope

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/avro"
	"github.com/evctl/evctl/envelope/fault"
	"github.com/evctl/evctl/envelope/protobuf"
	"github.com/evctl/evctl/envelope/wire"
	avrofile "github.com/evctl/evctl/internal/schema/avro"
	protofile "github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/sameschema"
)

// The Avro and Protobuf parsers are included by default, because a missing opt-in would be noticed
// only in production.

// compileBinary prepares a schema in Avro or Protobuf.
func compileBinary(schema *evctl.Schema) (*codec, error) {
	if schema.Format == evctl.Avro {
		return compileAvro(schema)
	}
	s := &messageSelector{schema: schema}
	s.file = sync.OnceValues(func() (*protofile.File, error) { return protofile.Compile(context.Background(), schema) })
	s.recent.Store(new([]selection))
	c, err := s.compile(schema.Message)
	if err != nil {
		if s.lacksMessages() {
			return nil, errNoMessage
		}
		return nil, err
	}
	c.selected, c.adapt, s.own = s.find, s.adapt, c
	return c, nil
}

// sameContent reports whether a registry's schema equals a local one, apart from its spelling.
func sameContent(ctx context.Context, local, remote *evctl.Schema) bool {
	file := *local
	file.Message = remote.Message // an id stands for the whole file
	return sameschema.Same(ctx, &file, remote)
}

// typeNames returns the full name of an Avro schema's type, or those of a .proto file's messages.
func typeNames(schema *evctl.Schema) (names []string) {
	switch schema.Format {
	case evctl.Avro:
		if parsed, err := avrofile.Parse(schema); err == nil {
			names = append(names, parsed.Root.Name)
		}
	case evctl.Protobuf:
		if file, err := protofile.Compile(context.Background(), schema); err == nil {
			for _, message := range protofile.Ranked(file.Messages()) {
				names = append(names, string(message.FullName()))
			}
		}
	}
	return names
}

func compileAvro(schema *evctl.Schema) (*codec, error) {
	p, err := avro.Compile(schema)
	if err != nil {
		return nil, err
	}
	check := func(data []byte, reads bool) *fault.Fault {
		if reads {
			return p.Check(data)
		}
		return p.ForWriter.Check(data)
	}
	c := &codec{
		check:       check,
		format:      evctl.Avro,
		id:          schema.ID,
		fingerprint: wire.Fingerprint(p.Canonical()),
		described:   sync.OnceValue(func() *description { return describeAvro(schema) }),
	}
	c.adapt = c.adaptAvro
	if string(p.Canonical()) == `"bytes"` {
		c.selected = withoutLength(c)
	}
	return c, nil
}

// withoutLength implements codec.selected for the Avro schema "bytes", whose values
// Confluent's serializers write without a length.
func withoutLength(c *codec) func(wire.Format, []byte) (*codec, []byte, error) {
	raw := uncheckedAvro(c.described)
	return func(format wire.Format, data []byte) (*codec, []byte, error) {
		if format == wire.Confluent || format == wire.GUID {
			return raw, data, nil
		}
		return c, data, nil
	}
}

// A messageSelector finds the message of a .proto file that a record's message indexes
// select. It compiles each message when a record first selects it.
type messageSelector struct {
	schema *evctl.Schema
	file   func() (*protofile.File, error)
	own    *codec   // of the schema's own message
	codecs sync.Map // by message name
	recent atomic.Pointer[[]selection]
}

// A selection remembers the codec for one spelling of the message indexes.
type selection struct {
	format  wire.Format
	indexes []byte
	codec   *codec
}

// maxSelections bounds the remembered spellings, which records choose.
const maxSelections = 256

// find implements codec.selected. It does not allocate for indexes that it has seen.
func (s *messageSelector) find(format wire.Format, data []byte) (*codec, []byte, error) {
	recent := *s.recent.Load()
	for _, r := range recent {
		if r.format == format && bytes.HasPrefix(data, r.indexes) {
			return r.codec, data[len(r.indexes):], nil
		}
	}
	file, err := s.file()
	if err != nil {
		return nil, nil, err
	}
	message, rest, err := selectMessage(file, format, data)
	if err != nil {
		return nil, nil, err
	}
	c, err := s.codecOf(message)
	if err == nil && len(recent) < maxSelections {
		indexes := bytes.Clone(data[:len(data)-len(rest)])
		more := append(slices.Clip(recent), selection{format, indexes, c})
		s.recent.Store(&more)
	}
	return c, rest, err
}

func (s *messageSelector) codecOf(message protoreflect.MessageDescriptor) (*codec, error) {
	if slices.Equal(protofile.MessageIndexes(message), s.own.indexes) {
		return s.own, nil
	}
	name := string(message.FullName())
	if c, ok := s.codecs.Load(name); ok {
		return c.(*codec), nil
	}
	c, err := s.compile(name)
	if err == nil {
		s.codecs.Store(name, c)
	}
	return c, err
}

func (s *messageSelector) lacksMessages() bool {
	file, err := s.file()
	return err == nil && file.Messages().Len() == 0
}

func selectMessage(file *protofile.File, format wire.Format, data []byte) (_ protoreflect.MessageDescriptor, rest []byte, err error) {
	if format == wire.Glue {
		rank, rest, err := wire.Rank(data)
		if err != nil {
			return nil, nil, err
		}
		if all := protofile.Ranked(file.Messages()); rank < len(all) {
			return all[rank], rest, nil
		}
		return nil, nil, fmt.Errorf("message index %d selects no message of the .proto file", rank)
	}
	indexes, rest, err := wire.Indexes(data)
	if err != nil {
		return nil, nil, err
	}
	if message, ok := file.At(indexes); ok {
		return message, rest, nil
	}
	return nil, nil, fmt.Errorf("message indexes %v select no message of the .proto file, or the record has no message indexes", indexes)
}

// compile prepares one message of the file. An empty name means the first.
func (s *messageSelector) compile(name string) (*codec, error) {
	one := *s.schema
	one.Message = name
	p, err := protobuf.Compile(context.Background(), &one) // it does no I/O: the schema holds its imports
	if err != nil {
		return nil, err
	}
	c := &codec{format: evctl.Protobuf, id: one.ID, indexes: p.Indexes(), rank: p.Rank()}
	c.check = func(data []byte, reads bool) *fault.Fault {
		if reads {
			return p.Check(data, protobuf.Reader)
		}
		return p.Check(data, protobuf.Writer)
	}
	c.described = sync.OnceValue(func() *description {
		file, _ := s.file() // it has compiled above
		message, _ := file.At(c.indexes)
		return describeMessage(protofile.Message{Descriptor: message, Types: file.Types()})
	})
	return c, nil
}
