package envelope

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// payload judges the payload by the schema that the event names, or that its
// reader reads with.
func (j *fullValidator) payload(ctx context.Context, store *schemaStore) error {
	payload := j.event.Get("payload")
	ref := j.payloadRef()
	if payload == nil || payload.Kind != jsondoc.Object && payload.Kind != jsondoc.String {
		return nil // reported as missing or of a wrong type
	}
	if store.empty() || ref.Subject == "" || ref.Version == 0 && !j.role.names() {
		j.unchecked = true
		return nil
	}
	if j.role.names() && j.role.with.Subject != j.subject {
		if err := store.listRemoteSubjects(ctx); err != nil {
			return err
		}
	}
	if j.role.names() && !store.sameSubject(j.role.with.Subject, j.subject) {
		at := j.event.Get("event_type")
		if at == nil {
			at = j.event
		}
		j.report(rules.SchemaKnown, at, "/event_type", "", "the event has type %s, but the reader's schema is for %s%s",
			quote(j.subject), ref.Subject, store.types().Advice(j.subject))
		return nil
	}
	c, err := j.schemaFor(ctx, store, ref)
	if err != nil {
		return err
	}
	if c.schema == nil {
		j.notRegistered(store, ref, c.newest)
		return nil
	}
	return j.payloadBy(ctx, store, c, payload)
}

// schemaFor returns a schema of the store, and notes a ref that is not loaded.
func (j *fullValidator) schemaFor(ctx context.Context, store *schemaStore, ref evctl.SchemaRef) (*compiledSchema, error) {
	c, err := store.schemaFor(ctx, ref)
	if err == nil && (c.schema == nil || c.unread) {
		j.missingSchema = schemaKey{ref: store.resolve(ref)}
	}
	return c, err
}

// payloadRef is the schema to validate the payload against. The registry comes from
// the options, or else from schema_ref.
func (j *fullValidator) payloadRef() evctl.SchemaRef {
	if j.role.names() {
		return j.role.with
	}
	return j.eventRef()
}

// eventRef is the schema that the event names.
func (j *fullValidator) eventRef() evctl.SchemaRef {
	ref := j.ref()
	if r := j.event.Get("schema_ref"); r != nil && ref.Registry == "" {
		if named, err := evctl.ParseSchemaRef(r.Text); err == nil {
			ref.Registry = named.Registry
		}
	}
	return ref
}

// names reports whether the role judges by a schema of its own.
func (r Role) names() bool { return r.reads && r.with.Subject != "" }

func (j *fullValidator) notRegistered(store *schemaStore, ref evctl.SchemaRef, newest int) {
	j.unregistered = true
	name := "schema_version"
	if newest == 0 {
		name = "event_type"
	}
	at, ok := j.event.At("/" + name)
	path := "/" + name
	if !ok {
		path = ""
	}
	if newest > 0 {
		j.report(rules.SchemaKnown, at, path, "", "%s is not registered; the latest version is %d", store.resolve(ref), newest)
		return
	}
	advice := store.types().Advice(ref.Subject)
	isKnown := advice == "" && len(store.types().Candidates(ref.Subject)) == 1
	if isKnown && ref.Registry != "" && j.options.Registry == "" {
		advice = " in that registry: correct schema_ref, or registry.name in evctl.yaml, whose default is " + bundlefile.DefaultRegistry
	}
	j.report(rules.SchemaKnown, at, path, "", "%s is not registered; the subject has no versions%s", store.resolve(ref), advice)
}

func (j *fullValidator) payloadBy(ctx context.Context, store *schemaStore, c *compiledSchema, payload *jsondoc.Node) error {
	ref, json := c.schema.SchemaRef, c.schema.Format == evctl.JSON
	j.usedSchema = c
	switch {
	case json && payload.Kind != jsondoc.Object:
		j.reportField(rules.FieldType, "payload", payload, "payload is %s, but %s is JSON Schema and requires an object", article(payload.Kind), ref)
	case c.err != nil:
		j.notUsable(c, payload)
	case !json && j.header.hasNestedPayload():
		j.nestedPayload(c, j.writerOfPayload(ctx, store), payload)
	case !json:
		return j.binaryPayload(ctx, store, c, payload)
	case c.describesEnvelopeOf(payload, j.header):
		j.wholeEvent(c, j.role) // the serializer has registered the whole event under its type
	default:
		j.jsonPayload(c, payload)
	}
	return nil
}

// wholeEvent validates the event against a JSON Schema that includes the envelope. It
// leaves out the places that already have a finding.
func (j *fullValidator) wholeEvent(c *compiledSchema, role Role) {
	k := &fullValidator{options: j.options, role: role, file: j.file, result: result{doc: j.doc, subject: j.subject}}
	k.jsonPayload(c, j.event)
	j.unchecked = j.unchecked || k.unchecked
	earlier := j.findings
	for _, f := range k.findings {
		f.Path = strings.TrimPrefix(f.Path, "/payload")
		covers := func(e evctl.Finding) bool { return e.Path == f.Path && e.Severity >= f.Severity }
		if !slices.ContainsFunc(earlier, covers) {
			j.findings = append(j.findings, f)
		}
	}
}

func (j *fullValidator) jsonPayload(c *compiledSchema, payload *jsondoc.Node) {
	switch ref := c.schema.SchemaRef; {
	case j.role.reads && c.known != nil:
		j.violations(ref, payload, j.validate(c.reader, c.known.Project(payload)))
	case j.role.reads:
		j.violations(ref, payload, j.validate(c.reader, payload))
	default:
		j.violations(ref, payload, j.validate(c.writer, payload))
		if c.known != nil {
			j.unknownNames(ref, payload, c.known)
		}
	}
}

func (j *fullValidator) validate(compiled func() (*jsonschema.Validator, error), payload *jsondoc.Node) error {
	v, err := compiled()
	if err != nil {
		return err
	}
	if j.options.Redact {
		v = v.Redacted()
	}
	return v.Validate(payload)
}

func (j *fullValidator) notChecked(ref evctl.SchemaRef, payload *jsondoc.Node, reason error) {
	j.unchecked = true
	j.reportField(rules.PayloadUnchecked, "payload", payload, "the payload was not checked against %s: %v", ref, reason)
}

// notUsable reports a payload whose schema did not compile or was not loaded.
func (j *fullValidator) notUsable(c *compiledSchema, payload *jsondoc.Node) {
	before := len(j.findings)
	j.notChecked(c.schema.SchemaRef, payload, c.err)
	if c.unread && len(j.findings) > before {
		j.findings[before].Key = sourceFailed
	}
}

// maxFaults bounds the findings of one rule in one payload.
const maxFaults = 1000

// full reports, at the limit, how many faults are left out.
func (j *fullValidator) full(i, total int, rule evctl.Rule, payload *jsondoc.Node) bool {
	if i == maxFaults {
		j.report(rule, payload, "/payload", "more", "%d more violations of this rule are not shown", total-i)
	}
	return i == maxFaults
}

// violations reports what a schema says against the payload.
func (j *fullValidator) violations(ref evctl.SchemaRef, payload *jsondoc.Node, err error) {
	var invalid *jsonschema.ValidationError
	switch {
	case err == nil:
	case errors.As(err, &invalid):
		for i, v := range invalid.Violations {
			if j.full(i, len(invalid.Violations), rules.PayloadValid, payload) {
				return
			}
			at, _ := payload.At(v.Instance)
			j.report(rules.PayloadValid, at, "/payload"+v.Instance, v.Keyword+" "+v.Missing, "%s: %s", ref, v.Message)
		}
	default:
		j.notChecked(ref, payload, err)
	}
}

// unknownNames reports what a producer may not write under the lenient policy.
func (j *fullValidator) unknownNames(ref evctl.SchemaRef, payload *jsondoc.Node, known *jsonschema.Projection) {
	pointers := known.Unknown(payload)
	for i, pointer := range pointers {
		if j.full(i, len(pointers), rules.PayloadUnknownField, payload) {
			return
		}
		at, _ := payload.At(pointer)
		name := jsondoc.UnescapePointer(pointer[strings.LastIndexByte(pointer, '/')+1:])
		j.report(rules.PayloadUnknownField, at, "/payload"+pointer, "", "field %s is not declared in %s", quote(name), ref)
	}
}
