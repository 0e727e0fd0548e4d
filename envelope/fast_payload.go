package envelope

import (
	"bytes"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
)

// payload reads the payload: with its schema if that is known by now, else as
// JSON, to be judged when the rest has come.
func (r *reading) payload(i int) int {
	switch c := r.byNow(); {
	case r.ofWhole, r.with != nil && r.with.bytes != nil: // the writer's version may come later
		return r.m.PassOver(i, 1)
	case c != nil:
		return r.payloadBy(c, i)
	}
	// most probably it is of the compiled schema of the event before
	if c := r.before(); c != nil && r.with == nil {
		if end := r.payloadBy(c, i); end >= 0 {
			return end
		}
		r.unsure, r.usedSchema = false, nil
	}
	return r.m.PassOver(i, 1)
}

// before returns the compiled schema of the event that the machine read before, if it
// is of the same store.
func (r *reading) before() *compiledSchema {
	if c, ok := r.m.Memo.(*compiledSchema); ok && c.home == r.home {
		return c
	}
	return nil
}

// byNow returns the compiled schema if the fields that tell it have come.
func (r *reading) byNow() *compiledSchema {
	if r.namedBy != r.seen&naming {
		r.name()
	}
	return r.named
}

// name finds the compiled schema by the fields that have come: most often it is that of
// the event before.
func (r *reading) name() {
	if r.namedBy = r.seen & naming; r.with != nil || r.namedBy|1<<schemaRef != naming {
		return
	}
	var ref []byte
	if r.namedBy == naming {
		ref = r.said(schemaRef)
	}
	subject, version := r.written(eventType), r.number(schemaVersion)
	c := r.before()
	r.ofWhole = false
	if r.agreed = r.refers(ref, c) && string(subject) == c.schema.Subject && version == int64(c.schema.Version); !r.agreed {
		c = r.find(r.home, ref, subject, version)
		r.agreed = r.refers(ref, c) && string(subject) == c.schema.Subject
		r.ofWhole = c != nil && c != r.before() && c.describesEnvelope()
		if c != nil && !r.ofWhole { // so that the event before needs no such test
			r.m.Memo = c
		}
	}
	r.named = c
}

// refers reports whether a schema_ref is that of a compiled schema, which may be nil.
func (p *fastValidator) refers(ref []byte, c *compiledSchema) bool {
	return c != nil && bytes.Equal(ref, c.ref) && c.schema.Registry != "" && (p.options.Registry == "" || p.options.Registry == c.schema.Registry)
}

// find looks for the compiled schema that the event names.
func (p *fastValidator) find(home *schemaStore, ref, subject []byte, version int64) *compiledSchema {
	registry := []byte(p.options.Registry)
	if len(registry) == 0 {
		registry, _, _ = bytes.Cut(ref, []byte("/"))
	}
	for i := range home.indexes {
		if s := &home.indexes[i]; s.registry == string(registry) {
			return s.find(home.types(), subject, version)
		}
	}
	return nil
}

// payloadBy judges the payload at i.
func (r *reading) payloadBy(c *compiledSchema, i int) int {
	r.usedSchema = c
	switch {
	case c.err != nil:
		r.unsure = true
		return -1
	case c.bytes != nil && r.with != nil:
		return r.binaryForReader(i)
	case c.bytes != nil:
		return r.binary(c, c.bytes, i)
	case r.m.Byte(i) != '{':
		return r.m.Fail(i, rules.FieldType.ID)
	case r.reads:
		return r.m.Run(c.reads, i, 1)
	}
	return r.m.Run(c.writes, i, 1)
}

// binaryForReader judges a payload in base64 for a reader that names its schema, once all
// fields have come.
func (r *reading) binaryForReader(i int) int {
	var ref []byte
	if r.seen&(1<<schemaRef) != 0 {
		ref = r.said(schemaRef)
	}
	writer := r.find(r.home, ref, r.written(eventType), r.number(schemaVersion))
	if writer.mayHaveWritten(r.with) {
		return r.binary(writer, writer.bytes.readBy(r.with), i)
	}
	end := -1
	if hasAll := r.home.loaded != nil; hasAll { // a stream may not have fetched the writer's schema yet
		end = r.binary(nil, r.with.bytes, i)
	}
	r.unsure = r.unsure || end < 0
	return end
}

// binary judges a payload in base64. writer is nil if its schema is unknown.
func (r *reading) binary(writer *compiledSchema, c *codec, i int) int {
	if r.m.Byte(i) != '"' {
		return r.m.Fail(i, rules.FieldType.ID)
	}
	said, end := r.m.Text(i)
	if end < 0 {
		return end
	}
	data, err := r.base64.AppendDecode(r.m.Room(r.base64.DecodedLen(len(said))), said)
	if err != nil || r.base64.EncodedLen(len(data)) != len(said) { // the decoder passes over line breaks
		return r.m.Fail(i, rules.FieldType.ID)
	}
	name, fault := c.fault(data, r.reads, r.options.MaxBytes)
	if fault != nil && fault.Logical { // the full path applies the rule's severity
		r.unsure = true
		return -1
	}
	if name.Format != wire.Bare {
		return r.checkHeader(writer, name, fault == nil, i, end)
	}
	if fault != nil {
		return r.m.Fail(i, rules.PayloadValid.ID)
	}
	return end
}

// checkHeader checks the header of a payload at i.
func (r *reading) checkHeader(writer *compiledSchema, name wire.Name, valid bool, i, end int) int {
	if writer == nil {
		r.unsure = true
		return -1
	}
	said := r.home.agreement(writer, name)
	lowered, is := r.options.Rules[rules.HeaderAgrees.ID]
	switch {
	case said != agrees && r.home.asksRegistry, said == differs && is && lowered < evctl.Error:
		r.unsure = true
		return -1
	case said == differs:
		return r.m.Fail(i, rules.HeaderAgrees.ID)
	case !valid:
		return r.m.Fail(i, rules.PayloadValid.ID)
	case said == unknown && r.options.Rules[rules.HeaderKnown.ID] >= evctl.Error:
		return r.m.Fail(i, rules.HeaderKnown.ID)
	}
	r.warned = r.warned || said == unknown
	return end
}

// whole checks what takes all fields. I is the offset behind the event.
func (r *reading) whole(i int) int {
	required, version := r.required(r.seen)
	switch {
	case r.seen&required != required:
		return r.m.Fail(0, rules.FieldRequired.ID)
	case r.plain:
		severity := r.minds(version)
		if severity >= evctl.Error {
			return r.m.Fail(r.start[eventID], rules.EventIDV7.ID)
		}
		r.warned = r.warned || severity != evctl.Off
	}
	c := r.byNow()
	switch {
	case c == nil || r.with != nil && !r.home.isNameOf(c, r.written(eventType)):
		return r.m.Fail(r.start[eventType], rules.SchemaKnown.ID)
	case r.ofWhole || !r.home.isTypeOf(c, r.written(eventType)):
		r.unsure = true
		return -1
	case !r.agreed && !r.agrees():
		return r.m.Fail(r.start[schemaRef], rules.SchemaRefAgrees.ID)
	}
	if r.usedSchema == c {
		return i
	}
	trusted := r.m.Trust(true)
	end := r.payloadBy(c, r.start[payload])
	r.m.Trust(trusted)
	if end < 0 {
		return end
	}
	return i
}

// required returns the envelope's version for an event with the seen fields, and the fields
// that this version requires.
func (p *fastValidator) required(seen uint64) (fields uint64, version int) {
	if seen&onlyVersion2 != 0 || p.options.Version > 1 {
		return required2, 2
	}
	return required1, 1
}

// minds returns the severity of an id that is no UUID of version 7.
func (p *fastValidator) minds(version int) evctl.Severity {
	if severity, ok := p.options.Rules[rules.EventIDV7.ID]; ok {
		return severity
	}
	if version > 1 {
		return evctl.Error
	}
	return rules.EventIDV7.Severity
}

// agrees reports whether the schema_ref, if there is one, repeats registry, type
// and version.
func (r *reading) agrees() bool {
	return r.seen&(1<<schemaRef) == 0 || r.repeats(r.said(schemaRef), r.written(eventType), r.number(schemaVersion))
}

// repeats reports whether a schema_ref consists of an accepted registry, the type and the version.
func (p *fastValidator) repeats(ref, name []byte, version int64) bool {
	registry, rest, ok := bytes.Cut(ref, []byte("/"))
	if !ok || len(registry) == 0 || bytes.IndexByte(registry, '@') >= 0 || p.options.Registry != "" && string(registry) != p.options.Registry {
		return false
	}
	rest, ok = bytes.CutPrefix(rest, name)
	var digits [20]byte
	return ok && len(rest) > 0 && rest[0] == '@' && string(rest[1:]) == string(strconv.AppendInt(digits[:0], version, 10))
}
