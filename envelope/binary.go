package envelope

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/fault"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A codec judges payloads that are bytes.
type codec struct {
	check       func(data []byte, reads bool) *fault.Fault // the first
	fingerprint uint64                                     // of an Avro schema, as a single object gives it
	indexes     []int                                      // of a Protobuf message, as a frame gives them
	rank        int                                        // of that message, as a frame of Glue gives it
	described   func() *description                        // computed when a record first needs it
	// selected reads the message indexes after a header, and returns the codec of the
	// message that they select and the remaining bytes. It is nil for Avro.
	selected func(wire.Format, []byte) (*codec, []byte, error)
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
	name, found := c.bytes.fault(data, j.role.reads, j.options.MaxBytes)
	said, err := j.checkHeaderName(ctx, store, name, payload, "/payload", !malformed(found))
	if err == nil && said != differs && found != nil {
		j.report(ruleOf(found), payload, "/payload"+found.Path(), "bytes", "%s: %v%s", ref, found, c.messageHint(name.Format))
	}
	return err
}

// messageHint names the message that bytes were read as, if neither a header nor the user chose it.
func (c *compiledSchema) messageHint(format wire.Format) string {
	if format != wire.Bare || c.schema.Message != "" || !c.bytes.described().hasSiblings {
		return ""
	}
	return fmt.Sprintf("; read as %s, the file's first message: to choose another, set message in subject.yaml", c.bytes.described().typeID)
}

// fault returns what is wrong with a payload: nil if data are valid as they are,
// or behind a header, whose name it returns.
func (c *codec) fault(data []byte, reads bool, limit int) (wire.Name, *fault.Fault) {
	bare := c.check(data, reads)
	if !malformed(bare) {
		return wire.Name{}, bare
	}
	frame, err := wire.Parse(data)
	if err != nil || frame.Format == wire.SingleObject && c.indexes != nil {
		return wire.Name{}, bare
	}
	inside, err := frame.Inflate(limit)
	if err == nil && c.indexes != nil {
		inside, err = c.message(frame.Format, inside)
	}
	if err != nil {
		return frame.Name, bare
	}
	if framed := c.check(inside, reads); !malformed(framed) {
		return frame.Name, framed
	}
	return frame.Name, bare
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
		err = errors.New("the wire header selects a different message type of the .proto file")
	}
	return rest, err
}
