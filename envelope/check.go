package envelope

import (
	"context"
	"errors"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text"
)

// A Checker validates events. It fetches each schema from its source when an event
// first needs it. It is safe for concurrent use.
type Checker struct {
	options Options
	store   *schemaStore
	fast    *fastValidator
}

// NewChecker returns a Checker. If source is nil, only the envelope is validated, and
// every payload counts as unchecked. If source has a method Called(context.Context,
// wire.Name) ([]*evctl.Schema, error), it is used to resolve wire headers that match
// none of the source's own schemas.
func NewChecker(source evctl.Source, options Options) *Checker {
	options = options.withDefaults()
	return &Checker{options: options, store: newSchemaStore(source, options), fast: newFastValidator(options)}
}

// Check validates one event and returns all findings, sorted. File is the file name
// for their positions. An error means that the source failed, and the event was not
// validated.
func (c *Checker) Check(ctx context.Context, file string, event []byte) ([]evctl.Finding, error) {
	r, err := c.check(ctx, file, event, nil, c.options.Role)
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
	result
}

// check validates an event. The header may be nil.
func (c *Checker) check(ctx context.Context, file string, event []byte, h *wireHeader, role Role) (result, error) {
	j := &fullValidator{options: c.options, role: role, file: file}
	if len(event) > c.options.MaxBytes {
		j.oversized(len(event))
		return j.result, nil
	}
	if h != nil && h.broken != nil {
		j.add(rules.EventJSON.At(evctl.Position{File: file, Line: 1, Column: 1}, "cannot read the event%s: %v", h.where(), h.broken))
		return j.result, nil
	}
	if !j.parse(event) {
		return j.result, nil
	}
	j.version = max(versionOf(j.event), c.options.Version)
	if t := j.event.Get("event_type"); t != nil && t.Kind == jsondoc.String && isEventType(t.Text) {
		j.subject = t.Text
	}
	j.result.ref = j.ref()
	j.fields()
	err := j.payload(ctx, c.store)
	if err == nil {
		err = j.checkHeader(ctx, c.store, h)
	}
	evctl.SortFindings(j.findings)
	return j.result, err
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
func (j *fullValidator) parse(text []byte) bool {
	if !j.parseValue(text) {
		return false
	}
	doc := j.doc
	if doc.Root.Kind != jsondoc.Object {
		j.report(rules.EventJSON, doc.Root, "", "", "the event is %s, want an object", article(doc.Root.Kind))
		return false
	}
	j.event = doc.Root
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
	f := rule.At(j.doc.Position(at.Start, at.End), format, args...)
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
