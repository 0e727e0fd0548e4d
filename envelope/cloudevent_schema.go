package envelope

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
)

// A schemaChoice is what selected the schema of a CloudEvent's data.
type schemaChoice int

const (
	byNothing schemaChoice = iota
	byDataSchema
	byWireHeader
	byType
	byCaller // Stream.Subject, or the reader's schema
)

// dataSchemaRef reads a dataschema that is a schema ref. The prefix makes it an absolute
// URI, on which some SDKs insist.
func dataSchemaRef(uri string) (evctl.SchemaRef, bool) {
	text := strings.TrimPrefix(uri, "urn:evctl:")
	ref, err := evctl.ParseSchemaRef(text)
	return ref, err == nil && !strings.Contains(text, ":")
}

// dataSchemas selects the schema of the data: by dataschema, then by a wire header, then
// the caller's subject or the latest version of the type. If these differ and one is of
// the whole event, all of them apply. It returns the data without their wire header too.
// Without schemas, a finding says why there is none.
func (j *fullValidator) dataSchemas(ctx context.Context, store *schemaStore, h *wireHeader) ([]*compiledSchema, wire.Frame, error) {
	s := schemaSearch{fullValidator: j, store: store}
	if h != nil {
		s.header = *h
	}
	j.types = store.types()
	j.result.ref.Subject = j.event.TextOf("type")
	if store.empty() {
		j.report(rules.PayloadUnchecked, j.event, "", "", "the data was not checked: no registry is configured")
		return nil, s.frame, nil
	}
	for _, step := range []func(context.Context) (bool, error){s.byDefault, s.byDataSchema, s.byWireHeader, s.settle, s.byReader} {
		if ok, err := step(ctx); !ok || err != nil {
			return nil, s.frame, err
		}
	}
	return s.all, s.frame, nil
}

// A schemaSearch is the state of dataSchemas. A step returns false after a finding that
// leaves the data without a schema.
type schemaSearch struct {
	*fullValidator
	store    *schemaStore
	header   wireHeader
	expected *compiledSchema   // by the caller or by the type; its schema may be nil
	found    *compiledSchema   // likewise
	all      []*compiledSchema // found first, and the others that apply
	by       schemaChoice
	frame    wire.Frame
	stray    bool // dataschema matches no schema
}

// unknown reports that an attribute names no registered schema.
func (s *schemaSearch) unknown(attribute, format string, args ...any) (bool, error) {
	s.unregistered = true
	s.reportAttribute(rules.SchemaKnown, attribute, format, args...)
	return false, nil
}

// reportAttribute reports at an attribute, or at the event if it has no such attribute.
func (s *schemaSearch) reportAttribute(rule evctl.Rule, name, format string, args ...any) {
	if at := s.attribute(name); at != nil && name != "" {
		s.report(rule, at, "/"+name, "", format, args...)
	} else {
		s.report(rule, s.event, "", "", format, args...)
	}
}

func (s *schemaSearch) byDefault(ctx context.Context) (_ bool, err error) {
	ref := s.given
	if s.by = byCaller; ref.Subject == "" {
		ref, s.by = evctl.SchemaRef{Registry: s.options.Registry, Subject: s.event.TextOf("type")}, byType
	}
	if s.expected = (&compiledSchema{}); ref.Subject != "" {
		s.expected, err = s.schemaFor(ctx, s.store, ref)
	}
	s.found = s.expected
	return true, err
}

func (s *schemaSearch) byDataSchema(ctx context.Context) (bool, error) {
	uri := strings.TrimSuffix(s.event.TextOf("dataschema"), "#")
	if uri == "" {
		return true, nil
	}
	if s.expected.schema != nil && s.expected.id() == uri {
		s.by = byDataSchema
		return true, nil
	}
	ref, isRef := dataSchemaRef(uri)
	if !isRef {
		versions, err := s.store.withID(ctx, uri)
		if s.stray = len(versions) == 0; s.stray || err != nil {
			return true, err
		}
		version := s.prefer(versions)
		if version.Subject != s.expected.subject() && version.Subject != versions[0].Subject {
			return s.unknown("dataschema", "dataschema is the $id of both %s and %s; give each subject its own $id", versions[0].SchemaRef, version.SchemaRef)
		}
		ref = version.SchemaRef
	}
	c, err := s.schemaFor(ctx, s.store, ref)
	switch {
	case err != nil:
		return false, err
	case c.schema != nil:
		s.found, s.by = c, byDataSchema
	case s.role.names() && s.store.sameSubject(s.role.with.Subject, ref.Subject): // a reader may not know a newer version
		s.found, err = s.store.schemaFor(ctx, s.role.with)
	case c.newest > 0:
		return s.unknown("dataschema", "%s is not registered; the latest version is %d", ref, c.newest)
	default:
		return s.unknown("dataschema", "%s is not registered; the subject has no versions", ref)
	}
	return true, err
}

// prefer returns the last of the versions that has the expected subject, or else the last.
func (s *schemaSearch) prefer(versions []*evctl.Schema) *evctl.Schema {
	for _, v := range slices.Backward(versions) {
		if v.Subject == s.expected.subject() {
			return v
		}
	}
	return versions[len(versions)-1]
}

func (s *schemaSearch) byWireHeader(ctx context.Context) (bool, error) {
	name, err := s.unframe()
	if err != nil {
		s.reportAttribute(rules.HeaderAgrees, "", "%v", err)
		return false, nil
	}
	if name.Format == wire.Bare {
		return true, nil
	}
	known, err := s.lookUp(ctx, s.store, name)
	if err != nil {
		return false, err
	}
	said := unknown
	if s.found.schema != nil {
		said = s.found.agreement(name, known)
	}
	switch {
	case s.by != byDataSchema && len(known) > 0:
		s.found, s.by = s.store.compileNamed(s.prefer(known)), byWireHeader
	case said == agrees:
	case len(known) > 0 && known[0].Subject != s.found.subject() && combine(s.found, s.store.compileNamed(s.prefer(known))):
		s.all = append(s.all, s.store.compileNamed(s.prefer(known)))
	case s.by == byDataSchema && said == differs:
		s.reportAttribute(rules.HeaderAgrees, "", "the schema in the %s is %s, want %s", name.Format, spell(name, known...), s.found.spell(name.Format))
		return false, nil
	case s.found.schema == nil, s.by == byType && said == differs && !s.role.names():
		return s.unknown("", "the %s refers to unknown %s", name.Format, name.Schema())
	default:
		s.reportAttribute(s.store.headerKnown(name), "", "the %s refers to unknown %s", name.Format, name.Schema())
	}
	return true, nil
}

// unframe sets s.frame, and returns the name in the wire header of the data or of the
// event. Bytes that are valid as they are have no header: an Avro datum often starts
// like one.
func (s *schemaSearch) unframe() (wire.Name, error) {
	var schemaID []byte
	data, codec := s.cloud.bytes, s.found.bytes
	if s.frame.Payload = data; s.cloud.binary {
		schemaID = s.header.binding.schemaID
	}
	if schemaID != nil || codec == nil || malformed(codec.check(data, s.role.reads)) {
		switch f, err := wire.ParseRecord(schemaID, data); {
		case err != nil && schemaID != nil:
			return f.Name, err
		case err == nil && f.Format != wire.Bare:
			s.frame = f
			s.frame.Payload, err = f.Inflate(s.options.MaxBytes)
			return f.Name, err
		}
	}
	return s.header.name, s.header.err
}

// settle compares the schema that was found with what else the event and the caller say.
func (s *schemaSearch) settle(ctx context.Context) (bool, error) {
	found := s.found.schema
	if found == nil {
		if kind := s.event.TextOf("type"); kind != "" {
			return s.unknown("type", "no schema is known for the CloudEvent: type %s is no subject, and no dataschema or wire header names a registered schema%s",
				quote(kind), s.store.types().Advice(kind))
		}
		return s.unknown("", "no schema is known for the CloudEvent")
	}
	s.subject, s.result.ref = found.Subject, found.SchemaRef
	if s.stray {
		at := s.attribute("dataschema")
		if s.by != byWireHeader && s.found.id() != "" && !s.role.names() {
			return s.unknown("dataschema", "dataschema is %s, want the $id of a version of %s, such as %s", s.show(at), found.Subject, quote(s.found.id()))
		}
		s.report(rules.DataschemaKnown, at, "/dataschema", found.Subject, "dataschema %s is not the $id of a registered schema; the data was checked against %s", s.show(at), found.SchemaRef)
	}
	s.all, s.cloud.by = slices.Insert(s.all, 0, s.found), s.by
	switch want := s.expected.subject(); {
	case want == "" || s.indexOf(want) >= 0:
	case combine(s.found, s.expected):
		s.all = append(s.all, s.expected)
	default:
		rule, attribute := rules.SchemaRefAgrees, "dataschema"
		if s.by == byWireHeader {
			rule, attribute = rules.HeaderAgrees, ""
		}
		s.reportAttribute(rule, attribute, "the event's schema is %s, want a version of %s", found.SchemaRef, want)
		return false, nil
	}
	return true, nil
}

// combine reports whether schemas of two subjects can apply to one event.
func combine(a, b *compiledSchema) bool {
	return a.declares("specversion") || b.declares("specversion")
}

func (s *schemaSearch) indexOf(subject string) int {
	return slices.IndexFunc(s.all, func(c *compiledSchema) bool { return c.subject() == subject })
}

// byReader resolves the writer's schema against the reader's.
func (s *schemaSearch) byReader(ctx context.Context) (bool, error) {
	if !s.role.names() {
		return true, nil
	}
	reader, err := s.store.schemaFor(ctx, s.role.with)
	if err != nil {
		return false, err
	}
	switch i := s.indexOf(reader.subject()); {
	case reader.schema == nil:
		return s.unknown("", "the reader's schema %s is not registered", s.role.with)
	case i < 0:
		s.reportAttribute(rules.SchemaKnown, "type", "the event's schema is %s, but the reader's schema is for %s", s.found.schema.SchemaRef, reader.subject())
		return false, nil
	case s.all[i].schema.Format == evctl.JSON || s.by == byType: // bytes are read with the writer's schema if it is known
		s.all[i], s.cloud.by = reader, byCaller
	case s.by != byCaller || s.given.Version != 0: // the latest version need not be the writer's
		s.all[i] = s.all[i].readBy(reader)
	}
	return true, nil
}

// An idIndex finds versions by their $id. It is filled on first use.
type idIndex struct {
	mu       sync.Mutex
	versions map[string][]*evctl.Schema
}

// withID returns the versions that have the $id, sorted by subject and version.
func (l *schemaStore) withID(ctx context.Context, id string) ([]*evctl.Schema, error) {
	l.ids.mu.Lock()
	defer l.ids.mu.Unlock()
	if l.ids.versions == nil {
		all, err := l.versions(ctx)
		if err != nil {
			return nil, err
		}
		l.ids.versions = map[string][]*evctl.Schema{}
		for _, v := range all {
			own := absoluteID(v)
			l.ids.versions[own] = append(l.ids.versions[own], v)
		}
	}
	if l.ids.versions[id] == nil {
		demandID(ctx)
	}
	return l.ids.versions[id], nil
}
