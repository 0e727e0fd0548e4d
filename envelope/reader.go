package envelope

import (
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/fault"
	"github.com/evctl/evctl/envelope/wire"
)

// A reader that names its own schema reads bytes by one rule: the bytes are decoded with the
// writer's schema, and resolved against the reader's. If the writer's schema is unknown, the
// reader's schema takes its place.

// readBy returns the schema as a reader of another version sees it. JSON needs no writer's
// schema, so the result is then the reader.
func (c *compiledSchema) readBy(reader *compiledSchema) *compiledSchema {
	if c.schema.Format == evctl.JSON || reader.schema == nil || reader.err != nil {
		return reader
	}
	if c.bytes == nil { // it did not compile
		return c
	}
	pair := *c
	pair.bytes = c.bytes.readBy(reader)
	return &pair
}

// readBy returns the codec with which a reader reads the bytes of c. The reader's schema must
// have compiled. Only the first call for a reader allocates.
func (c *codec) readBy(reader *compiledSchema) *codec {
	if c == reader.bytes {
		return c
	}
	pair, ok := c.readers.Load(reader.bytes)
	if !ok {
		pair, _ = c.readers.LoadOrStore(reader.bytes, c.pairWith(new(*reader)))
	}
	return pair.(*codec)
}

func (c *codec) pairWith(reader *compiledSchema) *codec {
	reader.home = nil // or the pair would keep an earlier store alive
	pair := &codec{check: c.check, format: c.format, id: c.id,
		fingerprint: c.fingerprint, indexes: c.indexes, rank: c.rank, described: c.described}
	if c.selected != nil {
		pair.selected = func(format wire.Format, data []byte) (*codec, []byte, error) {
			selected, rest, err := c.selected(format, data)
			if err != nil {
				return nil, nil, err
			}
			return selected.readBy(reader), rest, nil
		}
	}
	if reader.schema.Format != c.format {
		pair.refuse("the record is %s, but the reader's schema has another format", c.format)
		return pair
	}
	pair.reader = reader.schema.SchemaRef
	reader.bytes.adapt(pair)
	return pair
}

// refuse makes a pair fail every record.
func (c *codec) refuse(format string, args ...any) {
	c.resolve = func([]byte) *fault.Fault { return fault.New(0, format, args...) }
}

// read returns the first fault of a value without a wire header.
func (c *codec) read(data []byte, reads bool) *fault.Fault {
	return c.resolved(data, c.check(data, reads))
}

// resolved completes the result of check for a pair.
func (c *codec) resolved(data []byte, found *fault.Fault) *fault.Fault {
	if found != nil || c.resolve == nil {
		return found
	}
	return c.resolve(data)
}

// mayHaveWritten reports whether c can be the writer's schema of a reader's binary payload.
// c may be nil.
func (c *compiledSchema) mayHaveWritten(reader *compiledSchema) bool {
	return c != nil && c.bytes != nil && c.schema.Format == reader.schema.Format
}

// A payloadWriter is the version that an event names, for a reader that names its own.
type payloadWriter struct {
	*compiledSchema // nil after an error
	ref             evctl.SchemaRef
	failure         error // of the source
}

// writerOfPayload returns the zero value if the event names no version, or the role no schema.
func (j *fullValidator) writerOfPayload(ctx context.Context, store *schemaStore) payloadWriter {
	ref := store.resolve(j.eventRef())
	if !j.role.names() || ref.Subject == "" || ref.Version == 0 {
		return payloadWriter{}
	}
	c, err := store.schemaFor(ctx, ref)
	return payloadWriter{c, ref, err}
}

// isMissing reports whether the source lacks the version, or has failed to return it.
func (w payloadWriter) isMissing() bool {
	return w.failure != nil || w.compiledSchema != nil && (w.schema == nil || w.unread)
}
