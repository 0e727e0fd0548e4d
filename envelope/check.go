package envelope

import (
	"context"
	"errors"
	"maps"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/schema/eventtype"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text"
)

// A Checker validates events. It fetches each schema from its source when an event
// first needs it. It is safe for concurrent use.
type Checker struct {
	options Options
	store   *schemaStore
	fast    *fastValidator
	topics  *topicTable

	hasLocalSource bool // the schemas are the user's own files
	isJoined       bool // the source is a result of Files.WithRegistry
	ignoresIDs     bool // likewise, with a mock
}

// NewChecker returns a Checker. If source is nil, only the envelope is validated, and
// every payload counts as unchecked. If source has a method Called(context.Context,
// wire.Name) ([]*evctl.Schema, error), it is used to resolve wire headers that match
// none of the source's own schemas. So are the registries of packages confluent and glue.
func NewChecker(source evctl.Source, options Options) *Checker {
	options = options.withDefaults()
	c := &Checker{
		options: options, store: newSchemaStore(source, options), fast: newFastValidator(options), topics: newTopicTable(options.Topics, source),
		hasLocalSource: isLocal(source), isJoined: idResolverOf(joinedRegistry(source)) != nil,
	}
	if files, ok := source.(*Files); ok && files != nil && files.ignoresIDs {
		c.ignoresIDs, c.options.Rules = true, map[string]evctl.Severity{}
		maps.Copy(c.options.Rules, options.Rules)
		c.options.Rules[rules.HeaderKnown.ID] = evctl.Off
	}
	c.store.directory.ask = c.idResolver(source)
	c.store.asksRegistry = c.store.directory.ask != nil
	return c
}

// idResolver returns nil if the Checker's source resolves no names.
func (c *Checker) idResolver(source evctl.Source) idResolver {
	if c.isJoined {
		return joinedResolver{registry: joinedRegistry(source), bundle: c.store, topics: c.topics}.resolve
	}
	return idResolverOf(source)
}

// Check validates one event and returns all findings, sorted. File is the file name
// for their positions. An error means that the source failed, and the event was not
// validated.
func (c *Checker) Check(ctx context.Context, file string, event []byte) ([]evctl.Finding, error) {
	reader := c.eventReader(c.options.Role)
	text, h, err := reader.open(ctx, nil, nil, event)
	if err != nil {
		return nil, err
	}
	r, err := reader.check(ctx, file, text, h)
	return r.findings, err
}

// A result is what is known of one event.
type result struct {
	findings     []evctl.Finding
	doc          *jsondoc.Document
	event        *jsondoc.Node   // nil if it is not one JSON object within the limits
	subject      string          // the event type, if legal
	version      int             // of the envelope
	ref          evctl.SchemaRef // that it names, as far as it is legal
	unchecked    bool            // the payload was not looked at
	unregistered bool            // no schema is registered for it
	usedSchema   *compiledSchema // of the payload; nil if there is none
	cloud        *cloudEvent     // nil if it is no CloudEvent
	whole        bool            // a schema was applied to the whole CloudEvent, not to its data
	stub         bool            // see QuarantinedType
	batch        []result        // of each CloudEvent, if it is a batch
	plain        bool            // the record has no envelope
	exempt       bool            // see Judgement.Exempt

	missingSchema schemaKey       // the last schema that was looked for in vain
	unbundled     *compiledSchema // the record's schema, if the bundle lacks it
	unbundledData []byte          // what that schema describes, without a wire header
	breach        string          // see checkReviewed; it holds no values
	faultOffset   int             // in a plain Avro or Protobuf record
}

// invalid reports whether a finding is an error, but for the one that says that
// the payload was not looked at.
func (r *result) invalid() bool {
	for _, f := range r.findings {
		if f.Severity >= evctl.Error && f.Rule != rules.PayloadUnchecked.ID {
			return true
		}
	}
	return false
}

// A fullValidator collects all findings of one parsed event.
type fullValidator struct {
	options Options
	role    Role
	file    string
	given   evctl.SchemaRef  // the schema of a CloudEvent's data instead of its type; may be zero
	header  *wireHeader      // of an event in the envelope; may be nil
	types   *eventtype.Index // may be nil
	result
}

// check validates an event in the envelope or, if the options accept it, a CloudEvent.
func (j *fullValidator) check(ctx context.Context, store *schemaStore, event []byte, h *wireHeader) error {
	switch accept := j.options.CloudEvents.Accept; {
	case h.isBinary():
		return j.binaryCloudEvent(ctx, store, event, h)
	case h != nil && h.broken != nil:
		return j.unreadable(ctx, store, h)
	case !j.parseValue(event):
	case accept && isCloudEvent(j.doc.Root, h):
		return j.structuredCloudEvent(ctx, store, j.doc.Root, h)
	case accept && isBatch(j.doc.Root):
		return j.cloudEventBatch(ctx, store)
	case j.takeObject():
		return j.envelope(ctx, store, h)
	}
	return nil
}

// unreadable reports a record whose bytes are no event.
func (j *fullValidator) unreadable(ctx context.Context, store *schemaStore, h *wireHeader) error {
	j.add(rules.EventJSON.At(j.start(), "cannot read the event%s: %v", h.where(), h.broken))
	if !store.sealed {
		return nil
	}
	_, err := j.lookUp(ctx, store, h.name) // a Validator may fetch the schema
	return err
}

// envelope validates j.event as an event in the envelope.
func (j *fullValidator) envelope(ctx context.Context, store *schemaStore, h *wireHeader) error {
	j.header, j.types = h, store.types()
	j.version = max(versionOf(j.event), j.options.Version)
	if t := j.event.Get("event_type"); t != nil && t.Kind == jsondoc.String && eventtype.IsLegal(t.Text) {
		j.subject = t.Text
	}
	j.fields()
	err := j.payload(ctx, store)
	j.result.ref = store.resolve(j.ref())
	if err == nil {
		err = j.checkHeader(ctx, store, h)
	}
	evctl.SortFindings(j.findings)
	return err
}

func (j *fullValidator) oversized(size int) {
	j.add(rules.EventSize.At(evctl.Position{File: j.file, Line: 1, Column: 1},
		"event size of %d bytes exceeds the limit of %d", size, j.options.MaxBytes))
}

// parseValue reads any JSON value into j.doc, and reports a syntax error.
func (j *fullValidator) parseValue(text []byte) bool {
	doc, err := jsondoc.Parse(j.file, text)
	if err != nil {
		pos, message := evctl.Position{File: j.file, Line: 1, Column: 1}, err.Error()
		var syntax *jsondoc.Error
		if errors.As(err, &syntax) {
			message = syntax.Message
			if syntax.Position.Line > 0 {
				pos = syntax.Position
			}
		}
		j.add(rules.EventJSON.At(pos, "not a valid JSON object: %s", message))
		return false
	}
	j.doc = doc
	return true
}

// parse reads the event, and reports why it is none.
func (j *fullValidator) parse(text []byte) bool { return j.parseValue(text) && j.takeObject() }

// takeObject makes the root of j.doc the event, or reports that it is no object.
func (j *fullValidator) takeObject() bool {
	root := j.doc.Root
	if root.Kind != jsondoc.Object {
		j.report(rules.EventJSON, root, "", "", "the event is %s, want an object", article(root.Kind))
		return false
	}
	j.event = root
	return true
}

// ref returns the schema that the event names by type and version, as far as
// both are legal.
func (j *fullValidator) ref() evctl.SchemaRef {
	ref := evctl.SchemaRef{Registry: j.options.Registry, Subject: j.subject}
	if v := j.event.Get("schema_version"); v != nil && v.Kind == jsondoc.Number {
		if n, ok := integer(v); ok && n > 0 {
			ref.Version = int(n)
		}
	}
	return ref
}

func (j *fullValidator) reportField(rule evctl.Rule, name string, at *jsondoc.Node, format string, args ...any) {
	j.report(rule, at, "/"+name, "", format, args...)
}

// report adds a finding. The key tells findings of the rule at one path apart.
func (j *fullValidator) report(rule evctl.Rule, at *jsondoc.Node, path, key, format string, args ...any) {
	f := rule.At(j.position(at), format, args...)
	f.Path, f.Key = path, key
	j.add(f)
}

func (j *fullValidator) add(f evctl.Finding) {
	f.Subject = j.subject
	if adjust(&f, j.options.Rules) {
		j.findings = append(j.findings, f)
	}
}

// adjust applies the configured severity; false means that the rule is off.
func adjust(f *evctl.Finding, severities map[string]evctl.Severity) bool {
	if severity, ok := severities[f.Rule]; ok {
		f.Severity = severity
	}
	return f.Severity != evctl.Off
}

// position returns where a node of the event is. The headers of a CloudEvent in binary
// mode are at the start of the record.
func (j *fullValidator) position(at *jsondoc.Node) evctl.Position {
	if j.cloud != nil && j.cloud.binary {
		return j.start()
	}
	return j.doc.Position(at.Start, at.End)
}

// show quotes a string, clips a number, and names the type of what must not be
// repeated.
func (j *fullValidator) show(value *jsondoc.Node) string {
	switch {
	case j.options.Redact:
		return article(value.Kind)
	case value.Kind == jsondoc.Number:
		return text.Clip(value.Text, maxQuoted)
	}
	return quote(value.Text)
}
