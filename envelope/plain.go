package envelope

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A fieldSet holds one bit for each field of the envelope.
type fieldSet uint16

// namingFields tell an event from most other records.
const namingFields fieldSet = 1<<eventID | 1<<eventType | 1<<payload

// fieldsOf returns the fields of the envelope among the members of a value.
func fieldsOf(value *jsondoc.Node) (set fieldSet) {
	for i, f := range members() {
		if value.Get(f.name) != nil {
			set |= 1 << i
		}
	}
	return set
}

func (s fieldSet) has(fields fieldSet) bool { return s&fields == fields }

func (s fieldSet) count() int { return bits.OnesCount16(uint16(s)) }

// isEnvelope reports whether a record with these fields is meant as an event. Plain records
// often share some names with the envelope, and a faulty event may lack some.
func (s fieldSet) isEnvelope() bool { return s.has(namingFields) || s.isNearlyComplete() }

func (s fieldSet) isNearlyComplete() bool { return s.count() >= 8 }

func hasEnvelope(value *jsondoc.Node) bool { return fieldsOf(value).isEnvelope() }

// isEvent reports whether a record of the topic is meant as an event. On a topic that is
// declared plain or unchecked, a team's own envelope with event_id, event_type and payload is none.
func (t *topicRule) isEvent(fields fieldSet) bool {
	isVersioned := fields.has(namingFields | 1<<schemaVersion | 1<<aggregateVersion)
	switch {
	case t.unchecked: // no schema would refuse an event that lacks a field
		return isVersioned || fields.isNearlyComplete()
	case t.declared && t.plain:
		return isVersioned && !t.onlyPlain
	}
	return fields.isEnvelope()
}

// mayBeEvent rules out most plain records of the topic without parsing them.
func (t *topicRule) mayBeEvent(text []byte) bool {
	if t.declared {
		return bytes.Contains(text, []byte("gate_version")) || escapesLetter(text)
	}
	return mayHaveEnvelope(text)
}

// mayHaveEnvelope rules out most plain records without parsing them.
func mayHaveEnvelope(text []byte) bool {
	return bytes.Contains(text, []byte(`"event_id"`)) || bytes.Contains(text, []byte(`"aggregate_`)) || escapesLetter(text)
}

// escapesLetter reports whether a JSON text may spell a member name with escapes.
func escapesLetter(text []byte) bool {
	for {
		_, text, _ = bytes.Cut(text, []byte(`\u00`))
		if len(text) == 0 {
			return false
		}
		if '4' <= text[0] && text[0] <= '7' {
			return true
		}
	}
}

// isForeign reports whether an object has too little of the envelope to be a faulty event.
func isForeign(object *jsondoc.Node) bool {
	n := fieldsOf(object).count()
	return n <= 3 && len(object.Members) > 2*n && !hasEnvelope(object)
}

// foreign replaces the findings of an object that is not an event with one finding.
func (r *recordReader) foreign(j *fullValidator, h *wireHeader) {
	object := j.event
	j.result = result{doc: j.doc, unchecked: true, plain: true, missingSchema: j.missingSchema}
	kind, why := "has no envelope", ""
	if i := slices.IndexFunc(object.Members, func(m jsondoc.Member) bool { return hasEnvelope(m.Value) }); i >= 0 {
		kind = "has an event inside its member " + quote(object.Members[i].Name)
	}
	switch {
	case versionMember(object) != "":
		kind, why = "is a CloudEvent", ", and CloudEvents are not accepted"
	case !r.rule.plain:
		why = "; " + plainHint
	case !h.none():
		kind += ", and its " + h.name.Schema() + " is unknown"
	case r.rule.declared:
		why = " and no schema id; set subject in the topic's options"
	}
	j.report(rules.NotAnEvent, object, "", kind, "not an evctl event: the record %s%s", kind, why)
}

const plainHint = "to validate such records, set plain or subject in the topic's options"

// checkPlain validates a record without an envelope against the schema that its wire
// header or its topic names. It sets j.plain if the record is one.
func (r *recordReader) checkPlain(ctx context.Context, j *fullValidator, text []byte, h *wireHeader) error {
	var name wire.Name
	if h != nil {
		if h.err != nil || h.broken != nil || h.isBinary() || h.decoded != nil {
			return nil
		}
		name = h.name
	}
	if name.Format == wire.Bare && r.rule.subject.Subject == "" {
		return nil
	}
	if isObject(text) && r.rule.mayBeEvent(text) || mayBeCloudEvent(text, h) {
		j.doc, _ = jsondoc.Parse(j.file, text)
	}
	if j.doc != nil && r.rule.isEvent(fieldsOf(j.doc.Root)) {
		return nil
	}
	named, err := j.lookUp(ctx, r.store, name)
	if err != nil {
		return err
	}
	if guess := r.guessWriter(name.Format, text); guess != nil && len(named) == 0 && !r.triesVersions(name.Format) {
		named = []*evctl.Schema{guess.schema}
	}
	c, err := r.plainSchema(ctx, j, named)
	switch {
	case c == nil || err != nil:
		return err
	case c.schema == nil && !r.rule.declared:
		return fmt.Errorf("get schema %s: %w", r.expected(), evctl.ErrNotFound)
	case c.schema == nil:
		if name.Format == wire.Bare {
			r.store.loaded.demandSubject(ctx, r.rule.valueSubject)
		}
		j.plain, j.unregistered = true, true
		j.add(rules.SchemaKnown.At(j.start(), "the topic's schema %s is not registered", r.expected()))
		return nil
	case j.doc != nil && !c.describesRecord(j.doc.Root, h):
		return nil
	}
	if len(named) == 0 {
		c = cmp.Or(r.acceptingVersion(name.Format, text), c)
	} else if c.unbundled {
		j.unbundled, j.unbundledData = c, text
	}
	j.plain, j.usedSchema = true, c
	j.subject, j.result.ref = c.subject(), c.schema.SchemaRef
	j.whole = j.doc != nil && isCloudEvent(j.doc.Root, h) && c.declares("data")
	r.checkPlainValue(j, c, name, text)
	for i := range j.findings {
		j.findings[i].Path = strings.TrimPrefix(j.findings[i].Path, "/payload")
		if j.findings[i].Rule == rules.PayloadUnknownField.ID && r.rule.declared {
			j.findings[i].Message += "; declare it, or set policy: strict to follow additionalProperties"
		}
	}
	evctl.SortFindings(j.findings)
	if name.Format != wire.Bare && len(named) == 0 && r.rule.declared && !r.ignoresIDs {
		r.reportUnknownID(j, name)
	}
	return nil
}

func (r *recordReader) checkPlainValue(j *fullValidator, c *compiledSchema, name wire.Name, text []byte) {
	switch {
	case !r.expects(c.schema):
		j.missingSchema = schemaKey{name, r.expected()} // the serializer may have just registered it there too
		j.add(rules.HeaderAgrees.At(j.start(), "the schema in the %s is %s, want a version of %s", name.Format, spell(name, c.schema), cmp.Or(r.role.with.Subject, r.rule.choice, r.expected().Subject)))
	case c.err != nil:
		j.recordNotChecked(c.schema.SchemaRef, c.err)
	case c.bytes == nil:
		j.jsonRecord(c, text)
	default:
		selected, _, err := c.bytes.behind(name.Format, text)
		if err == nil && !r.allowsMessage(c, selected) {
			j.add(rules.HeaderAgrees.At(j.start(), "the %s selects another message of the .proto file, want %s", name.Format, c.schema.Message))
			return
		}
		j.binaryRecord(c, name.Format, text)
	}
}

// expected returns the schema that the user named for plain records, or the zero ref.
func (r *recordReader) expected() evctl.SchemaRef {
	if r.role.names() {
		return r.role.with
	}
	return r.rule.subject
}

// expects reports whether a plain record may have the schema.
func (r *recordReader) expects(schema *evctl.Schema) bool {
	want := r.rule.subject.Subject
	if r.role.reads {
		want = r.expected().Subject
	}
	return want == "" || r.store.sameSubject(want, schema.Subject)
}

// allowsMessage reports whether a plain record may be the selected message of a .proto file.
// Any message is allowed, unless the topic's subject stands for one of them.
func (r *recordReader) allowsMessage(c *compiledSchema, selected *codec) bool {
	subject := r.rule.subject.Subject
	pinned := c.schema.Message != "" && subject != "" && (r.rule.declared || subject == c.schema.Message)
	return !pinned || selected == c.bytes
}

// plainSchema returns the schema of a plain record whose wire header stands for the named
// schemas. It returns nil if neither the header nor the user names one.
func (r *recordReader) plainSchema(ctx context.Context, j *fullValidator, named []*evctl.Schema) (*compiledSchema, error) {
	if len(named) > 0 {
		i := slices.IndexFunc(named, r.expects)
		writer := r.store.compileNamed(named[max(i, 0)])
		if i < 0 {
			writer = r.asTopicMessage(writer)
		}
		if !r.expects(writer.schema) || !r.role.names() {
			return writer, nil
		}
		reader, err := j.schemaFor(ctx, r.store, r.role.with)
		if err != nil {
			return nil, err
		}
		return writer.readBy(reader), nil
	}
	if r.expected().Subject == "" || r.store.empty() {
		return nil, nil
	}
	unknownID := j.missingSchema
	c, err := j.schemaFor(ctx, r.store, r.expected())
	if r.store.asksRegistry { // the id also finds a Protobuf message, which is no subject of the registry
		j.missingSchema = cmp.Or(unknownID, j.missingSchema)
	}
	return c, err
}

// jsonRecord validates a JSON text, which j.doc holds if it has been parsed.
func (j *fullValidator) jsonRecord(c *compiledSchema, text []byte) {
	if !c.accepts(j.role, text) && (j.doc != nil || j.parseValue(text)) {
		j.jsonPayload(c, j.doc.Root)
	}
}

// binaryRecord validates an Avro datum or a Protobuf message after a header of the format.
func (j *fullValidator) binaryRecord(c *compiledSchema, format wire.Format, data []byte) {
	ref := c.schema.SchemaRef
	codec, data, err := c.bytes.behind(format, data)
	if err != nil {
		j.add(rules.PayloadValid.At(j.start(), "%s: %v", ref, err))
		return
	}
	found := codec.read(data, j.role.reads)
	switch {
	case format == wire.Bare && isObject(data) && json.Valid(data):
		j.recordNotChecked(ref, errors.New("the record is JSON, but the schema is "+string(c.schema.Format)+"; validate the serialized records"))
	case found != nil:
		f := ruleOf(found).At(j.start(), "%s: %v%s", ref, found, c.messageHint(format))
		f.Path, f.Key, j.faultOffset = "/payload"+found.Path(), "bytes", found.Offset
		j.add(f)
	}
}

func (j *fullValidator) recordNotChecked(ref evctl.SchemaRef, reason error) {
	j.unchecked = true
	j.add(rules.PayloadUnchecked.At(j.start(), "the record was not checked against %s: %v", ref, reason))
}

// start is the position of a finding about a whole record.
func (j *fullValidator) start() evctl.Position {
	return evctl.Position{File: j.file, Line: 1, Column: 1}
}
