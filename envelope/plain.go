package envelope

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// envelopeFields counts the members of a value that are fields of the envelope.
func envelopeFields(value *jsondoc.Node) (n int) {
	for _, f := range members() {
		if value.Get(f.name) != nil {
			n++
		}
	}
	return n
}

// hasEnvelope reports whether a value is meant as an event. Plain records often share
// some names with the envelope, and a faulty event may lack some.
func hasEnvelope(value *jsondoc.Node) bool {
	return value.Get("event_id") != nil && value.Get("event_type") != nil && value.Get("payload") != nil || envelopeFields(value) >= 8
}

// mayHaveEnvelope rules out most plain records without parsing them.
func mayHaveEnvelope(text []byte) bool {
	return slices.ContainsFunc([]string{`"event_id"`, `"aggregate_`, `\u`}, func(part string) bool { return bytes.Contains(text, []byte(part)) })
}

// isForeign reports whether an object has too little of the envelope to be a faulty event.
func isForeign(object *jsondoc.Node) bool {
	n := envelopeFields(object)
	return n <= 3 && len(object.Members) > 2*n && !hasEnvelope(object)
}

// reportForeign replaces the findings of an object that is not an event with one finding.
func (s *stream) reportForeign(e *entry) {
	j := &fullValidator{options: s.checker.options, file: s.Name}
	object := e.result.event
	j.doc, j.unchecked, e.plain = e.result.doc, true, true
	kind, why := "has no envelope", ""
	if i := slices.IndexFunc(object.Members, func(m jsondoc.Member) bool { return hasEnvelope(m.Value) }); i >= 0 {
		kind = "has an event inside its member " + quote(object.Members[i].Name)
	}
	switch {
	case versionMember(object) != "":
		kind, why = "is a CloudEvent", ", and CloudEvents are not accepted"
	case !e.header.none():
		kind += ", and its " + e.header.name.Schema() + " is unknown"
	}
	j.report(rules.NotAnEvent, object, "", kind, "not an evctl event: the record %s%s", kind, why)
	e.result = j.result
}

// checkPlain validates a record without an envelope against the schema that its wire
// header or Stream.Subject names. It sets e.plain if the record is one.
func (s *stream) checkPlain(ctx context.Context, e *entry) error {
	var name wire.Name
	if h := e.header; h != nil {
		if name = h.name; h.err != nil || h.broken != nil || h.isBinary() {
			return nil
		}
	}
	if name.Format == wire.Bare && s.Subject.Subject == "" {
		return nil
	}
	j := &fullValidator{options: s.checker.options, role: s.checker.options.Role, file: s.Name}
	if isObject(e.text) && mayHaveEnvelope(e.text) || mayBeCloudEvent(e.text, e.header) {
		if j.doc, _ = jsondoc.Parse(s.Name, e.text); j.doc != nil && hasEnvelope(j.doc.Root) {
			return nil
		}
	}
	c, other, err := s.plainSchema(ctx, name)
	if c == nil || err != nil || j.doc != nil && !c.describesRecord(j.doc.Root, e.header) {
		return err
	}
	ref := c.schema.SchemaRef
	j.subject, j.result.ref, j.usedSchema = ref.Subject, ref, c
	j.whole = j.doc != nil && isCloudEvent(j.doc.Root, e.header) && c.declares("data")
	switch {
	case other:
		j.add(rules.HeaderAgrees.At(j.start(), "the schema in the %s is %s, want a version of %s", name.Format, spell(name, c.schema), s.expected().Subject))
	case c.err != nil:
		j.recordNotChecked(ref, c.err)
	case c.bytes != nil:
		j.binaryRecord(c, name.Format, e.text)
	default:
		j.jsonRecord(c, e.text)
	}
	for i := range j.findings {
		j.findings[i].Path = strings.TrimPrefix(j.findings[i].Path, "/payload")
	}
	evctl.SortFindings(j.findings)
	e.result, e.plain = j.result, true
	return nil
}

// expected returns the schema that the user named for plain records, or the zero ref.
func (s *stream) expected() evctl.SchemaRef {
	if role := s.checker.options.Role; role.names() {
		return role.with
	}
	return s.Subject
}

// plainSchema returns the schema of a plain record, or nil if it is unknown. other means
// that the wire header names a schema outside the expected subject.
func (s *stream) plainSchema(ctx context.Context, name wire.Name) (c *compiledSchema, other bool, err error) {
	store, want := s.checker.store, s.expected()
	var named []*evctl.Schema
	if name.Format != wire.Bare {
		if named, err = store.directory().find(ctx, name); err != nil {
			return nil, false, err
		}
	}
	if len(named) > 0 {
		i := slices.IndexFunc(named, func(n *evctl.Schema) bool { return want.Subject == "" || n.Subject == want.Subject })
		// Bytes can be read only with the writer's schema, JSON with the reader's too.
		if i < 0 || named[i].Format != evctl.JSON || !s.checker.options.Role.names() {
			return store.compileNamed(named[max(i, 0)]), i < 0, nil
		}
	}
	if want.Subject == "" || store.empty() {
		return nil, false, nil
	}
	if c, err = store.schemaFor(ctx, want); err == nil && c.schema == nil {
		err = fmt.Errorf("get schema %s: %w", want, evctl.ErrNotFound)
	}
	return c, false, err
}

// compileNamed compiles a schema of the directory, which the source may not hold.
func (l *schemaStore) compileNamed(schema *evctl.Schema) *compiledSchema {
	c, ok := l.named.Load(schema)
	if !ok {
		c, _ = l.named.LoadOrStore(schema, compile(schema, l.semantics(schema.Subject)))
	}
	return c.(*compiledSchema)
}

// jsonRecord validates a JSON text, which j.doc holds if it has been parsed.
func (j *fullValidator) jsonRecord(c *compiledSchema, text []byte) {
	if !c.accepts(j.role, text) && (j.doc != nil || j.parseValue(text)) {
		j.jsonPayload(c, j.doc.Root)
	}
}

// binaryRecord validates an Avro datum or a Protobuf message after a header of the format.
func (j *fullValidator) binaryRecord(c *compiledSchema, format wire.Format, data []byte) {
	ref, codec := c.schema.SchemaRef, c.bytes
	if format != wire.Bare && codec.selected != nil {
		var err error
		if codec, data, err = codec.selected(format, data); err != nil {
			j.add(rules.PayloadValid.At(j.start(), "%s: %v", ref, err))
			return
		}
	}
	found := codec.check(data, j.role.reads)
	switch {
	case format == wire.Bare && isObject(data) && json.Valid(data):
		j.recordNotChecked(ref, errors.New("the record is JSON, but the schema is "+string(c.schema.Format)+"; validate the serialized records"))
	case found != nil:
		f := rules.PayloadValid.At(j.start(), "%s: %v", ref, found)
		f.Path, f.Key = "/payload"+found.Path(), "bytes"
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
