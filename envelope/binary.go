package envelope

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/fault"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A codec judges payloads that are bytes.
type codec struct {
	check       func(data []byte, reads bool) *fault.Fault // the first
	format      evctl.Format
	id          uint32              // of the schema in a registry; may be 0
	fingerprint uint64              // of an Avro schema, as a single object gives it
	indexes     []int               // of a Protobuf message, as a frame gives them
	rank        int                 // of that message, as a frame of Glue gives it
	described   func() *description // computed when a record first needs it
	// selected reads the message indexes after a header, and returns the codec of the
	// message that they select and the remaining bytes. It is nil for most Avro schemas.
	selected func(wire.Format, []byte) (*codec, []byte, error)
	messages sync.Map // a name to a *compiledSchema or nil; see asTopicMessage

	// A pair is a copy of a writer's codec that a reader's codec has adapted; see readBy.
	adapt   func(pair *codec)
	readers sync.Map                       // the reader's *codec to the pair's
	reader  evctl.SchemaRef                // of a pair
	resolve func(data []byte) *fault.Fault // of a pair, for data that check accepts; may be nil
	logical func(data []byte) *fault.Fault // likewise, with the reader's logical types
}

// malformed reports whether a result of codec.check means that the bytes cannot be read.
func malformed(found *fault.Fault) bool { return found != nil && !found.Logical }

// ruleOf returns the rule that a fault violates.
func ruleOf(found *fault.Fault) evctl.Rule {
	if found.Logical {
		return rules.PayloadLogicalValue
	}
	return rules.PayloadValid
}

// errNoMessage is the error of a .proto file that only other files can use.
var errNoMessage = errors.New("the file declares no message")

// behind returns the codec and the bytes of the value that follows a header of the format.
func (c *codec) behind(format wire.Format, data []byte) (*codec, []byte, error) {
	if format == wire.Bare || c.selected == nil {
		return c, data, nil
	}
	return c.selected(format, data)
}

// binaryPayload judges a payload in base64: a bare datum or message, or one
// behind the header of a registry's serializer.
func (j *fullValidator) binaryPayload(ctx context.Context, store *schemaStore, c *compiledSchema, payload *jsondoc.Node) error {
	ref := c.schema.SchemaRef
	if payload.Kind != jsondoc.String {
		j.reportField(rules.FieldType, "payload", payload, "payload is %s, but %s is %s and requires a base64 string", article(payload.Kind), ref, c.schema.Format)
		return nil
	}
	data, err := base64.StdEncoding.Strict().DecodeString(payload.Text)
	if err != nil || strings.ContainsAny(payload.Text, "\r\n") { // which the decoder passes over
		j.reportField(rules.FieldType, "payload", payload, "payload is %s, but %s is %s and requires a base64 string", j.show(payload), ref, c.schema.Format)
		return nil
	}
	writer := j.writerOfPayload(ctx, store)
	if writer.mayHaveWritten(c) {
		c = writer.readBy(c)
	}
	name, found := c.bytes.fault(data, j.role.reads, j.options.MaxBytes)
	said, err := j.checkHeaderName(ctx, store, name, payload, "/payload", !malformed(found))
	switch {
	case err != nil || said == differs || found == nil:
	case writer.isMissing() && c.schema.Format == evctl.Avro: // the bytes may be valid
		return j.withoutWriter(store, writer, payload)
	default:
		j.report(ruleOf(found), payload, "/payload"+found.Path(), "bytes", "%s: %v%s", c.schema.SchemaRef, found, c.messageHint(name.Format))
	}
	return err
}

// withoutWriter reports a payload that only its missing writer's schema could decode.
func (j *fullValidator) withoutWriter(store *schemaStore, w payloadWriter, payload *jsondoc.Node) error {
	if w.failure != nil {
		return w.failure
	}
	j.missingSchema = schemaKey{ref: w.ref}
	if w.unread {
		j.notUsable(w.compiledSchema, payload)
	} else {
		j.notRegistered(store, w.ref, w.newest)
	}
	return nil
}

// messageHint names the reader's schema of a pair. Otherwise it names the message that bytes
// were read as, if neither a header nor the user chose it.
func (c *compiledSchema) messageHint(format wire.Format) string {
	if c.bytes.reader.Subject != "" {
		return "; the reader's schema is " + c.bytes.reader.String()
	}
	if format != wire.Bare || c.schema.Message != "" || !c.bytes.described().hasSiblings {
		return ""
	}
	return fmt.Sprintf("; read as %s, the file's first message: to choose another, set message in subject.yaml", c.bytes.described().typeID)
}

// fault returns what is wrong with a payload: nil if data are valid as they are,
// or behind a header, whose name it returns.
func (c *codec) fault(data []byte, reads bool, limit int) (wire.Name, *fault.Fault) {
	if inside, ok := c.afterOwnPrefix(data); ok && c.check(inside, reads) == nil { // spares the fault of the bare data
		return wire.Name{Format: wire.Confluent, ID: c.id}, c.resolved(inside, nil)
	}
	bare := c.check(data, reads)
	if !malformed(bare) {
		return wire.Name{}, c.resolved(data, bare)
	}
	frame, err := wire.Parse(data)
	if err != nil || frame.Format == wire.SingleObject && c.indexes != nil {
		return wire.Name{}, bare
	}
	inside, err := frame.Inflate(limit)
	if err != nil {
		return frame.Name, bare
	}
	if c.indexes != nil && frame.Format != wire.Bare {
		if inside, err = c.message(frame.Format, inside); err != nil {
			return frame.Name, fault.New(0, "%v", err)
		}
	}
	if framed := c.check(inside, reads); !malformed(framed) || frame.Format != wire.Bare && c.indexes != nil { // no message starts like a header
		return frame.Name, c.resolved(inside, framed)
	}
	return frame.Name, bare
}

// afterOwnPrefix returns what follows a Confluent prefix that names the codec's schema and message.
func (c *codec) afterOwnPrefix(data []byte) (_ []byte, ok bool) {
	hasID := c.id != 0 && len(data) > confluentPrefix && data[0] == 0 && binary.BigEndian.Uint32(data[1:]) == c.id
	if !hasID {
		return nil, false
	}
	selected, inside, err := c.behind(wire.Confluent, data[confluentPrefix:])
	return inside, err == nil && slices.Equal(selected.indexes, c.indexes)
}

// message returns what follows the message indexes, which must be its own.
func (c *codec) message(format wire.Format, payload []byte) (rest []byte, err error) {
	rank, indexes := c.rank, c.indexes
	if format == wire.Glue {
		rank, rest, err = wire.Rank(payload)
	} else {
		indexes, rest, err = wire.Indexes(payload)
	}
	if err == nil && (rank != c.rank || !slices.Equal(indexes, c.indexes)) {
		err = errors.New("the wire header selects a different message type of the .proto file, or has no message indexes")
	}
	return rest, err
}
