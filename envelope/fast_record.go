package envelope

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/program"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
)

// validateFast is a Validator's shortcut for the usual records, which it reads without
// allocating. It must agree with open and check, and leaves every doubt to them: then it
// returns neither a schema nor an error. It compares the key, which may be nil, with the
// aggregate id of a valid event.
func (r *recordReader) validateFast(key *recordKey, headers []Header, schemaID, value []byte) (*compiledSchema, *InvalidError) {
	if len(value) == 0 || len(value) > r.options.MaxBytes {
		return nil, nil
	}
	if schemaID == nil && value[0] == '{' && !r.rule.plain {
		return r.fastEnvelope(key, headers, value, nil)
	}
	if schemaID == nil && value[0] == 0 && len(value) > confluentPrefix { // the commonest header needs no Frame
		name := wire.Name{Format: wire.Confluent, ID: binary.BigEndian.Uint32(value[1:])}
		return r.fastValue(key, headers, &name, value[confluentPrefix:])
	}
	frame, err := splitRecord(schemaID, value, r.options.MaxBytes)
	if err != nil {
		return nil, nil
	}
	return r.fastValue(key, headers, &frame.Name, frame.Payload)
}

// confluentPrefix is the size of the zero byte and the schema id.
const confluentPrefix = 5

// fastValue reads what follows a wire header, or a value without one.
func (r *recordReader) fastValue(key *recordKey, headers []Header, name *wire.Name, text []byte) (*compiledSchema, *InvalidError) {
	mayBeEvent := isObject(text) && (!r.rule.plain || r.rule.mayBeEvent(text))
	if mayBeEvent {
		if c, invalid := r.fastEnvelope(key, headers, text, &wireHeader{name: *name}); c != nil || !r.rule.plain {
			return c, invalid
		}
	}
	if mayAnnounceCloudEvent(headers) || slices.ContainsFunc(headers, isApicurioID) {
		return nil, nil
	}
	c := r.loadedSchema(name)
	switch {
	case c == nil:
		return r.fastUnknownID(key, name.Format, text), nil
	case c.err != nil, mayBeEvent && !r.mayBeOwnEnvelope(c):
		return nil, nil
	}
	used := r.fastBySchema(key, c, name.Format, text)
	switch {
	case used == nil && name.Format == wire.Bare:
		return r.fastByVersions(key, wire.Bare, text), nil
	case used == c && c.unbundled && !r.isReadable(c, name.Format, text):
		return nil, nil
	}
	return used, nil
}

// fastByVersions is fastBySchema for the result of acceptingVersion.
func (r *recordReader) fastByVersions(key *recordKey, format wire.Format, text []byte) *compiledSchema {
	c := r.acceptingVersion(format, text)
	if c != nil && c.bytes == nil && !mayBeCloudEvent(text, nil) { // JSON has no logical values left to check
		return c
	}
	return r.fastBySchema(key, c, format, text)
}

// fastUnknownID accepts a record whose id no registry can resolve, and notes the warning.
func (r *recordReader) fastUnknownID(key *recordKey, format wire.Format, text []byte) *compiledSchema {
	severity, isSet := r.options.Rules[rules.HeaderKnown.ID]
	if format == wire.Bare || r.store.asksRegistry || severity >= evctl.Error {
		return nil
	}
	used := r.fastByVersions(key, format, text)
	r.warnsOfID = used != nil && (!isSet || severity == evctl.Warning)
	return used
}

// fastBySchema returns the payload's schema of a record that c accepts, or else nil. c may be nil.
func (r *recordReader) fastBySchema(key *recordKey, c *compiledSchema, format wire.Format, text []byte) *compiledSchema {
	if c == nil {
		return nil
	}
	if c.bytes != nil {
		return r.fastBinary(key, c, format, text)
	}
	isPlain := r.rule.plain && r.expects(c.schema) && !r.role.names() && !mayBeCloudEvent(text, nil)
	if isPlain {
		if c.accepts(r.role, text) {
			return c
		}
		r.rejecting = c
	}
	return nil
}

// loadedSchema returns the schema that a wire header names, or the topic's schema for a
// value without a header. It returns nil if that schema is not loaded.
func (r *recordReader) loadedSchema(name *wire.Name) *compiledSchema {
	if name.Format == wire.Bare {
		if r.rule.subject.Subject == "" {
			return nil
		}
		return r.store.compiled[r.expected()]
	}
	named := r.store.byHeader.find(name)
	for _, c := range named {
		if r.expects(c.schema) {
			return c
		}
	}
	if len(named) == 0 {
		return nil
	}
	return r.asTopicMessage(named[0])
}

// fastEnvelope reads a JSON event. The header may be nil.
func (r *recordReader) fastEnvelope(key *recordKey, headers []Header, event []byte, h *wireHeader) (*compiledSchema, *InvalidError) {
	var with *compiledSchema
	if r.role.names() {
		with, _ = r.store.schemaFor(context.Background(), r.role.with) // sealed: no I/O, no error
	}
	m := program.Get(event)
	var read reading
	read.begin(r.fast, m, r.role.reads, with, r.store)
	said := read.validate()
	if said == valid && key != nil {
		key.compare(read.said(aggregateID))
	}
	fault := m.Fault()
	m.Free()
	if said == valid && (h == nil || h.agreesWith(&r.role, read.named, r.store, event)) {
		return read.named, nil
	}
	switch {
	case said != invalid || !h.none() || r.rule.plain || r.rule.unchecked:
	case r.hasTopic && !fieldSet(read.seen).has(1<<eventID|1<<eventType): // it may be no event
	case r.options.CloudEvents.Accept && mayBeCloudEvent(event, nil), mayAnnounceCloudEvent(headers):
	case fault.Keyword == rules.SchemaKnown.ID && r.mayLackSchemas():
	case read.named == nil && r.store.loaded.onDemand(): // the findings need the subject
	default:
		err := &InvalidError{checker: r.Checker, event: event, keyword: fault.Keyword, offset: fault.Offset}
		if r.role.reads {
			err.role = new(r.role)
		}
		return read.named, err
	}
	return nil, nil
}

// mayLackSchemas reports whether a schema that is not loaded may still be registered.
func (c *Checker) mayLackSchemas() bool {
	return c.options.FetchTimeout > 0 || len(c.store.loaded.unread) > 0
}

// fastBinary returns the payload's schema of a valid Avro or Protobuf record, or else nil.
func (r *recordReader) fastBinary(key *recordKey, c *compiledSchema, format wire.Format, value []byte) *compiledSchema {
	selected, data, err := c.bytes.behind(format, value)
	if err != nil || isObject(value) {
		return nil
	}
	if event := r.eventCodec(selected); event != nil {
		if used := r.fastBinaryEvent(key, event, data); used != nil || !r.mayBeOwnEnvelope(c) {
			return used
		}
	}
	isPlain := r.rule.plain && r.expects(c.schema) && r.allowsMessage(c, selected)
	if !isPlain {
		return nil
	}
	if selected = r.forRole(c, selected); selected == nil {
		return nil
	}
	if found := selected.read(data, r.role.reads); found != nil {
		if malformed(found) {
			r.rejecting = c
		}
		return nil
	}
	return c
}

// forRole returns the codec with which the role reads the bytes of a schema, or nil in doubt.
func (r *recordReader) forRole(c *compiledSchema, written *codec) *codec {
	if !r.role.names() {
		return written
	}
	reader, _ := r.store.schemaFor(context.Background(), r.role.with) // sealed: no I/O, no error
	if reader.bytes == nil || reader.subject() != c.subject() || !c.mayHaveWritten(reader) || reader.bytes.described().event != nil {
		return nil
	}
	return written.readBy(reader)
}

func (r *recordReader) fastBinaryEvent(key *recordKey, event *eventCodec, data []byte) *compiledSchema {
	f := event.scan(data)
	if !f.regular || !r.fast.acceptsFields(&f, data) {
		return nil
	}
	ref, name := f.text(data, schemaRef), f.text(data, eventType)
	c := r.fast.find(r.store, ref, name, f.version)
	switch {
	case c == nil || c.err != nil || !r.store.isTypeOf(c, name) || c.bytes == nil && c.describesEnvelope():
		return nil
	case f.seen.has(1<<schemaRef) && !r.fast.repeats(ref, name, f.version):
		return nil
	case !r.acceptsPayload(c, &f, f.text(data, payload)):
		return nil
	}
	if key != nil {
		key.compare(f.text(data, aggregateID))
	}
	return c
}

// acceptsFields checks the envelope of a regular Avro or Protobuf event, except for the
// fields that name the schema.
func (p *fastValidator) acceptsFields(f *eventFields, data []byte) bool {
	required, version := p.required(uint64(f.seen))
	if !f.seen.has(fieldSet(required)) {
		return false
	}
	for _, field := range [...]int{aggregateType, aggregateID, originRegion, producer} {
		if f.seen.has(1<<field) && len(f.text(data, field)) == 0 {
			return false
		}
	}
	if f.texts.has(1 << occurredAt) {
		if time := f.text(data, occurredAt); !p.time.Matches(time) || !onCalendar(time) {
			return false
		}
	}
	if f.seen.has(1 << traceparent) {
		if trace := f.text(data, traceparent); !p.trace.Matches(trace) || !isTrace(trace) {
			return false
		}
	}
	id := f.text(data, eventID)
	if !p.uuid.Matches(id) {
		return false
	}
	if id[14] == '7' && isVariant(id[19]) {
		return true
	}
	return p.minds(version) < evctl.Error && !all(id, '0', '-') && !allOnes(id)
}

func (r *recordReader) acceptsPayload(c *compiledSchema, f *eventFields, data []byte) bool {
	isNested := f.payloadType != nil
	switch {
	case c.bytes != nil:
		isBytes := !isNested && !f.texts.has(1<<payload) && !isObject(data)
		codec := r.forRole(c, c.bytes)
		return (isBytes || f.hasPayloadOf(c)) && codec != nil && codec.read(data, r.role.reads) == nil
	case r.role.names():
		return false
	case !isNested:
		return isObject(data) && c.accepts(r.role, data)
	case f.payloadJSON == nil:
		return false
	}
	buffer := r.fast.buffers.get()
	defer r.fast.buffers.Put(buffer)
	text, ok := f.payloadJSON(*buffer, data)
	*buffer = text
	return ok && c.accepts(r.role, text)
}

// A bufferPool lends buffers for conversions to JSON.
type bufferPool struct{ sync.Pool }

func (p *bufferPool) get() *[]byte {
	buffer, ok := p.Get().(*[]byte)
	if !ok {
		return new([]byte)
	}
	*buffer = (*buffer)[:0]
	return buffer
}
