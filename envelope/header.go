package envelope

import (
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/schema/guid"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A wireHeader is the parsed header that a registry's serializer puts before an event.
// The zero value means that there is none.
type wireHeader struct {
	name   wire.Name
	err    error // why it says nothing
	broken error // why what stands behind it is no event

	binding   *binding      // nil unless the message's headers announce a CloudEvent
	decoded   *decodedEvent // nil unless the event was converted from Avro or Protobuf
	tombstone bool          // the record has no value

	hasEventSchema bool // the Avro or Protobuf schema has the envelope, even if the bytes are broken
}

// where says what stands before the event.
func (h *wireHeader) where() string {
	if h.name.Format == wire.Bare {
		return ""
	}
	return " after the " + h.name.Format.String() + " with " + h.name.Schema()
}

// none reports that nothing stood before the event.
func (h *wireHeader) none() bool {
	if h == nil {
		return true
	}
	unframed := h.name.Format == wire.Bare && h.err == nil && h.broken == nil
	return unframed && h.binding == nil && h.decoded == nil && !h.tombstone
}

// kept returns a copy that outlives the event, nil if there is none.
func (h *wireHeader) kept() *wireHeader {
	if h.none() {
		return nil
	}
	own := new(wireHeader)
	*own = *h
	return own
}

// unwrap returns the value of a record without its prefix, or as it is if that is malformed.
func unwrap(schemaID, value []byte, limit int) []byte {
	frame, err := splitRecord(schemaID, value, limit)
	if err != nil || schemaID != nil {
		return value
	}
	return frame.Payload
}

// isObject reports whether a text begins as an object of JSON does.
func isObject(text []byte) bool {
	for _, c := range text {
		if c != ' ' && c != '\t' && c != '\r' && c != '\n' {
			return c == '{'
		}
	}
	return false
}

// An agreement is how a header stands to the schema that its event names.
type agreement int

const (
	agrees  agreement = iota // it names that schema, or there is none
	differs                  // it names another
	unknown                  // nobody here knows that name
)

// agreement compares a name with the compiled schema's own, and with the schemas that are
// known by it.
func (c *compiledSchema) agreement(name wire.Name, known []*evctl.Schema) agreement {
	is := func(s *evctl.Schema) bool { return s.SchemaRef == c.schema.SchemaRef }
	switch {
	case slices.Contains(c.names(), name) || slices.ContainsFunc(known, is):
		return agrees
	case len(known) > 0 || c.told(name.Format).Format != wire.Bare:
		return differs
	}
	return unknown
}

// told is the one name of a format that the schema is known to have. The GUIDs
// that are computed are guesses: one of them is right, or none is.
func (c *compiledSchema) told(format wire.Format) wire.Name {
	uuid := c.schema.GUID
	if format == wire.Glue {
		uuid = c.schema.GlueID
	}
	switch id, ok := guid.Parse(uuid); {
	case format == wire.Confluent && c.schema.ID != 0:
		return wire.Name{Format: format, ID: c.schema.ID}
	case (format == wire.GUID || format == wire.Glue) && ok:
		return wire.Name{Format: format, UUID: id}
	case format == wire.SingleObject && c.bytes != nil && c.bytes.indexes == nil:
		return wire.Name{Format: format, Fingerprint: c.bytes.fingerprint}
	}
	return wire.Name{}
}

// agreesWith reports whether the wire header of a valid event names the compiled schema, by
// what is known without asking anybody. Where a reader names its own schema, fullValidator
// looks for that of the event.
func (h *wireHeader) agreesWith(role *Role, c *compiledSchema, home *schemaStore, event []byte) bool {
	switch {
	case h.none():
		return true
	case h.decoded != nil:
		return c.bytes == nil || h.decoded.fields.payloadType == nil
	case h.err != nil || h.isBinary() || role.names():
		return false
	case slices.Contains(c.names(), h.name):
		return true
	}
	known, _ := home.directory.get(h.name)
	if c.agreement(h.name, known) == agrees || h.name.Format == wire.Bare {
		return true
	}
	whole := home.wholeEventSchema(known, c)
	return whole != nil && whole.accepts(Role{reads: true}, event)
}

// wholeEventSchema returns the JSON Schema of a whole event, as a serializer registers it,
// if a header's name stands for one. Another version of the payload's subject is none.
func (l *schemaStore) wholeEventSchema(known []*evctl.Schema, payload *compiledSchema) *compiledSchema {
	if len(known) == 0 || known[0].Subject == payload.subject() {
		return nil
	}
	if c := l.compileNamed(known[0]); c.describesEnvelope() {
		return c
	}
	return nil
}

// agreement compares with what is known without asking anybody.
func (l *schemaStore) agreement(c *compiledSchema, name wire.Name) agreement {
	if name.Format == wire.Bare || slices.Contains(c.names(), name) {
		return agrees
	}
	known, _ := l.directory.get(name)
	return c.agreement(name, known)
}

// checkHeader checks the wire header of the event, which may be nil.
func (j *fullValidator) checkHeader(ctx context.Context, store *schemaStore, h *wireHeader) error {
	if h.none() || h.decoded != nil {
		return nil
	}
	if h.err != nil {
		j.report(rules.HeaderAgrees, j.event, "", "", "%v", h.err)
		return nil
	}
	_, err := j.checkHeaderName(ctx, store, h.name, j.event, "", true)
	return err
}

// checkHeaderName checks the schema name in the wire header of an event or payload
// against the schema that the event names. It reports an unknown name only if all is
// set.
func (j *fullValidator) checkHeaderName(ctx context.Context, store *schemaStore, name wire.Name, at *jsondoc.Node, path string, all bool) (agreement, error) {
	ref := store.resolve(j.eventRef())
	if name.Format == wire.Bare || store.empty() || ref.Subject == "" || ref.Version == 0 {
		return agrees, nil
	}
	c, err := store.schemaFor(ctx, ref)
	switch {
	case err != nil:
		return agrees, err
	case c.schema == nil && !j.role.names():
		return agrees, nil // it is reported as not registered
	case c.schema == nil:
		c = &compiledSchema{schema: &evctl.Schema{SchemaRef: ref}, names: func() []wire.Name { return nil }}
	}
	var known []*evctl.Schema
	if !slices.Contains(c.names(), name) {
		if known, err = j.lookUp(ctx, store, name); err != nil {
			return agrees, err
		}
	}
	said := c.agreement(name, known)
	if said == differs && at == j.event {
		if whole := store.wholeEventSchema(known, c); whole != nil {
			j.wholeEvent(whole, Role{reads: true})
			return agrees, nil
		}
	}
	switch {
	case said == differs:
		j.report(rules.HeaderAgrees, at, path, "", "the schema in the %s is %s, want %s", name.Format, spell(name, known...), c.spell(name.Format))
	case said == unknown && all:
		j.report(store.headerKnown(name), at, path, "", "the %s refers to unknown %s", name.Format, name.Schema())
		severity, isSet := j.options.Rules[rules.HeaderKnown.ID]
		ignored := isSet && severity == evctl.Off
		j.unchecked = j.unchecked || at == j.event && !ignored
	}
	return said, nil
}

// lookUp returns the schemas that a header's name stands for, and notes an unknown name.
func (j *fullValidator) lookUp(ctx context.Context, store *schemaStore, name wire.Name) ([]*evctl.Schema, error) {
	if name.Format == wire.Bare {
		return nil, nil
	}
	known, err := store.directory.find(ctx, name)
	if len(known) == 0 {
		j.missingSchema = schemaKey{name: name}
	}
	return known, err
}

// headerKnown returns the rule for an unknown name: an error if a registry can be asked.
func (l *schemaStore) headerKnown(name wire.Name) evctl.Rule {
	rule := rules.HeaderKnown
	if l.asksRegistry && name.Format != wire.SingleObject {
		rule.Severity = evctl.Error
	}
	return rule
}

// spell is what a header of the format would say of the schema.
func (c *compiledSchema) spell(format wire.Format) string {
	if name := c.told(format); name.Format != wire.Bare {
		return spell(name, c.schema)
	}
	return c.schema.SchemaRef.String()
}

func spell(name wire.Name, schemas ...*evctl.Schema) string {
	if len(schemas) == 0 {
		return name.Schema()
	}
	var texts []string
	for _, s := range schemas {
		texts = append(texts, s.SchemaRef.String())
	}
	return name.Schema() + " (" + strings.Join(texts, ", ") + ")"
}
