package envelope

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
)

// A recordReader reads the records of one topic in one role. Streams and Validators share
// it: open finds out what a record is, and check validates the result.
type recordReader struct {
	*Checker
	role      Role
	rule      *topicRule
	hasTopic  bool
	warnsOfID bool            // a result of validateFast; a Validator has a reader for each record
	rejecting *compiledSchema // a version that validateFast has tried in vain
	breach    string          // a result of validateInFull
	custom    *customDecoders // nil without Stream.Decode
}

// eventReader returns a reader for which every record must be an event.
func (c *Checker) eventReader(role Role) recordReader {
	return recordReader{Checker: c, role: role, rule: &c.topics.unlisted}
}

// topicReader returns a reader that follows Options.Topics. The topic may be empty.
func (c *Checker) topicReader(role Role, topic string) recordReader {
	return recordReader{Checker: c, role: role, rule: c.topics.find(topic), hasTopic: topic != ""}
}

func (r recordReader) withRule(rule *topicRule) *recordReader {
	r.rule = rule
	return &r
}

// open removes a record's wire header, and converts an Avro or Protobuf event to JSON.
// schemaID is the record header [wire.Header]. The returned header is nil for a bare value.
// An error means that the source failed.
func (r *recordReader) open(ctx context.Context, headers []Header, schemaID, value []byte) ([]byte, *wireHeader, error) {
	b := bindingOf(headers, schemaID, value, r.options.MaxBytes)
	switch {
	case b != nil && b.attributes != nil: // the value is data, whose schema decides how they are framed
		return value, &wireHeader{binding: b, tombstone: value == nil && r.rule.tombstones}, nil
	case value == nil:
		return nil, &wireHeader{tombstone: true}, nil
	}
	for _, rule := range r.rule.others { // a value without an id is opened with the subject that fits
		if other := r.withRule(rule); other.fitsBare(ctx, value) {
			return other.open(ctx, headers, schemaID, value)
		}
	}
	text, h, err := r.unframe(ctx, headers, schemaID, value)
	h.binding = b
	return text, h.kept(), err
}

// splitRecord returns a record's wire header and its decompressed payload.
func splitRecord(schemaID, value []byte, limit int) (wire.Frame, error) {
	frame, err := wire.ParseRecord(schemaID, value)
	if frame.Compressed {
		frame.Payload, err = frame.Inflate(limit)
	}
	return frame, err
}

func (r *recordReader) unframe(ctx context.Context, headers []Header, schemaID, value []byte) ([]byte, wireHeader, error) {
	frame, err := splitRecord(schemaID, value, r.options.MaxBytes)
	hasPrefix := schemaID == nil && (err != nil || frame.Format != wire.Bare)
	if hasPrefix && r.isBareDatum(ctx, headers, value) {
		frame, err = wire.Frame{Payload: value}, nil
	}
	h := wireHeader{name: frame.Name}
	switch {
	case err != nil && schemaID != nil:
		h.err = err
		return value, h, nil
	case err != nil:
		h.broken = err
		return value, h, nil
	case isObject(frame.Payload) || len(frame.Payload) > r.options.MaxBytes:
		return frame.Payload, h, nil
	}

	c, err := r.writerSchema(ctx, frame.Name)
	if err != nil {
		return nil, h, err
	}
	c = cmp.Or(c, r.guessWriter(frame.Format, frame.Payload))
	event, decoded, err := r.decode(c, frame)
	h.hasEventSchema = decoded != nil
	isPlain := r.rule.plain && (c != nil || r.rule.subject.Subject != "")
	switch {
	case err != nil:
		h.broken = fmt.Errorf("decode with schema %s: %w", c.schema.SchemaRef, err)
	case decoded != nil:
		h.decoded = decoded
		return event, h, nil
	case isPlain || frame.Format == wire.Bare:
	case schemaID != nil && isObject(value): // the header's message indexes are those of the payload
		return value, h, nil
	case c == nil:
		h.broken = errors.New("the value is not a JSON object, and its schema is unknown; " + unknownIDHint)
	default:
		h.broken = fmt.Errorf("the record of %s has no envelope; %s", c.schema.SchemaRef, plainHint)
	}
	return frame.Payload, h, nil
}

// writerSchema returns the schema that a wire header names, or the topic's schema for a
// value without a header. It returns nil if the schema is unknown.
func (r *recordReader) writerSchema(ctx context.Context, name wire.Name) (*compiledSchema, error) {
	if name.Format != wire.Bare {
		named, err := r.store.directory.find(ctx, name)
		if len(named) == 0 {
			return nil, err
		}
		return r.store.compileNamed(named[0]), nil
	}
	if !r.rule.declared {
		return nil, nil
	}
	return r.expectedSchema(ctx)
}

// expectedSchema returns nil unless the user has named a registered schema for plain records.
func (r *recordReader) expectedSchema(ctx context.Context) (*compiledSchema, error) {
	if !r.rule.plain || r.expected().Subject == "" || r.store.empty() {
		return nil, nil
	}
	c, err := r.store.schemaFor(ctx, r.expected())
	if err != nil || c.schema == nil {
		return nil, err
	}
	return c, nil
}

// isBareDatum reports whether a value that starts like a prefix is meant as a datum of the Avro
// schema that the user named: a null or a small number has the first byte of a prefix. It is
// if the whole value is valid, if the prefix is malformed, or if a header of Apicurio has the id.
// If the source has ids, a listed topic takes no well-formed prefix for data: an unknown id could pass.
func (r *recordReader) isBareDatum(ctx context.Context, headers []Header, value []byte) bool {
	c, _ := r.expectedSchema(ctx) // checkPlain meets the error again
	if c == nil || c.err != nil || c.schema.Format != evctl.Avro {
		return false
	}
	if _, err := wire.Parse(value); err != nil || slices.ContainsFunc(headers, isApicurioID) {
		return true
	}
	hasIDs := r.store.asksRegistry || r.ignoresIDs || len(r.store.byHeader.ids) > 0 || c.schema.ID != 0 || c.schema.GlueID != ""
	return !(hasIDs && r.rule.declared) && r.fitsBare(ctx, value)
}

// fitsBare reports whether a whole value is a well-formed Avro or Protobuf record of the topic's subject.
func (r *recordReader) fitsBare(ctx context.Context, value []byte) bool {
	c, _ := r.expectedSchema(ctx) // checkPlain meets the error again
	return c != nil && c.bytes != nil && (!malformed(c.bytes.check(value, false)) || r.hasLocalSource && r.acceptingVersion(wire.Bare, value) != nil)
}

func isApicurioID(h Header) bool {
	return h.Key == "apicurio.value.globalId" || h.Key == "apicurio.value.contentId"
}

// checkSubject is check for the rule's own subject.
func (r *recordReader) checkSubject(ctx context.Context, file string, text []byte, h *wireHeader) (result, error) {
	j := &fullValidator{options: r.options, role: r.role, file: file, given: r.rule.subject}
	isDecoded := h != nil && h.decoded != nil // open has checked the size as written
	if len(text) > r.options.MaxBytes && !isDecoded {
		j.oversized(len(text))
		return j.result, nil
	}
	if h != nil && h.tombstone && !h.isBinary() {
		r.checkTombstone(j)
		return j.result, nil
	}
	if r.rule.plain {
		err := r.checkPlain(ctx, j, text, h)
		if err != nil || j.plain {
			return j.result, err
		}
	}
	err := j.check(ctx, r.store, text, h)
	if err == nil && j.cloud != nil && j.fails() && r.hasLocalSource && j.event.TextOf("dataschema") == "" && (h == nil || h.name.Format == wire.Bare) {
		pinned := *r.rule // a CloudEvent that names no version may have an earlier one, as a plain record may
		pinned.subject.Subject = cmp.Or(pinned.subject.Subject, j.event.TextOf("type"))
		if c := r.withRule(&pinned).acceptingVersion(wire.Bare, j.cloud.bytes); c != nil && c.schema.Version < j.result.ref.Version {
			pinned.subject.Version = c.schema.Version
			return r.withRule(&pinned).checkSubject(ctx, file, text, h)
		}
	}
	mayBeForeign := r.rule.plain || r.hasTopic
	if mayBeForeign && j.cloud == nil && j.event != nil && isForeign(j.event) {
		r.foreign(j, h)
	}
	looksLikeEvent := j.cloud == nil && j.event != nil || h != nil && h.hasEventSchema
	if err == nil && looksLikeEvent && j.failsBeyondID() && r.rule.declared && r.rule.subject.Subject != "" {
		return r.checkOwnEnvelope(ctx, j, text, h)
	}
	return j.result, err
}

// checkOwnEnvelope reads an invalid event again as a plain record, since the topic's subject may
// describe a team's own envelope. It returns the result that applies.
func (r *recordReader) checkOwnEnvelope(ctx context.Context, asEvent *fullValidator, text []byte, h *wireHeader) (result, error) {
	if h != nil && h.decoded != nil {
		text = h.decoded.value
	}
	if h != nil {
		h = &wireHeader{name: h.name, err: h.err}
	}
	rule := *r.rule
	rule.onlyPlain = true
	j := &fullValidator{options: r.options, role: r.role, file: asEvent.file}
	if err := r.withRule(&rule).checkPlain(ctx, j, text, h); err != nil || j.usedSchema == nil || j.unchecked {
		return asEvent.result, err
	}
	isValid := !j.failsBeyondID() && r.mayBeOwnEnvelope(j.usedSchema)
	explainsBetter := asEvent.usedSchema == nil && j.usedSchema.declares("payload")
	if isValid || explainsBetter {
		return j.result, nil
	}
	return asEvent.result, nil
}

// mayBeOwnEnvelope reports whether a schema's verdict counts for a record that looks like an event.
// A reader ignores undeclared fields, so a payload's schema could accept any faulty event.
func (r *recordReader) mayBeOwnEnvelope(c *compiledSchema) bool {
	return r.rule.subject.Subject != "" && (!r.role.reads || c.bytes != nil || c.declares("payload"))
}

func (r *recordReader) checkTombstone(j *fullValidator) {
	j.plain = true
	if !r.rule.declared || !r.rule.tombstones {
		j.add(rules.EventJSON.At(j.start(), "the record has no value; to allow that, set tombstones in the topic's options"))
	}
}
