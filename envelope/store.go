package envelope

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/program"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/schema/jsonschema"
)

// A compiledSchema is a schema version, prepared for validating payloads.
type compiledSchema struct {
	schema *evctl.Schema // nil if the version is not registered
	newest int           // then the newest that is, 0 if the subject is unknown

	err    error        // why the schema cannot judge a payload
	legal  bool         // the subject is one that event_type can have
	home   *schemaStore // set when it is sealed
	ref    []byte       // the schema_ref of its events
	writes *program.Program
	reads  *program.Program
	known  *jsonschema.Projection // nil under the strict policy

	vacuous error // why the schema accepts every payload: a stream warns of it

	bytes *codec             // of a schema that is no JSON Schema
	names func() []wire.Name // that headers may have for the schema

	id    func() string // its absolute $id, or ""
	shape func() shape

	// The libraries word the faults. They are compiled when the first is asked for.
	writer func() (*jsonschema.Validator, error)
	reader func() (*jsonschema.Validator, error)
}

// subject is the event type of the compiled schema; empty if there is none.
func (c *compiledSchema) subject() string {
	if c == nil || c.schema == nil {
		return ""
	}
	return c.schema.Subject
}

// accepts reports whether a JSON Schema plainly accepts a text in the role.
func (c *compiledSchema) accepts(role Role, text []byte) bool {
	if role.reads {
		return c.reads.Validate(text) == nil
	}
	return c.writes.Validate(text) == nil
}

// compile prepares a schema. If that fails, the result holds the error, which is
// reported for each event.
func compile(schema *evctl.Schema, semantics evctl.Semantics) *compiledSchema {
	c := &compiledSchema{schema: schema, legal: isEventType(schema.Subject), ref: []byte(schema.SchemaRef.String())}
	c.names = sync.OnceValue(func() []wire.Name { return namesOf(c) })
	c.id = sync.OnceValue(func() string { return absoluteID(schema) })
	c.shape = sync.OnceValue(func() shape { return shapeOf(schema, semantics) })
	if schema.Format != evctl.JSON {
		c.bytes, c.err = compileBinary(schema)
		return c
	}
	c.vacuous = jsonschema.OnlyDefinitions(schema)
	var resolved *program.Contract
	if resolved, c.err = program.Read(schema, semantics); c.err != nil {
		return c
	}
	if c.writes, c.err = resolved.Compile(program.Writer); c.err != nil {
		return c
	}
	c.reads, c.err = resolved.Compile(program.Reader)
	c.known = resolved.Known()
	c.writer = sync.OnceValues(func() (*jsonschema.Validator, error) { return jsonschema.CompileWriter(schema, semantics) })
	c.reader = sync.OnceValues(func() (*jsonschema.Validator, error) { return jsonschema.Compile(schema, semantics) })
	return c
}

// maxAbsent bounds the refs remembered as not registered: events choose them.
const maxAbsent = 10_000

// A schemaStore caches compiled schemas by the ref that was requested.
type schemaStore struct {
	source    evctl.Source // nil if there is none, or once all is loaded
	semantics func(subject string) evctl.Semantics
	sealed    bool          // all is loaded
	indexes   []schemaIndex // then
	directory func() *directory
	ids       idIndex

	mu       sync.RWMutex
	compiled map[evctl.SchemaRef]*compiledSchema
	absent   map[evctl.SchemaRef]*compiledSchema
	named    sync.Map // *evctl.Schema to *compiledSchema; see compileNamed
}

func newSchemaStore(source evctl.Source, options Options) *schemaStore {
	l := &schemaStore{
		source: source, semantics: options.semantics,
		compiled: map[evctl.SchemaRef]*compiledSchema{},
		absent:   map[evctl.SchemaRef]*compiledSchema{},
	}
	asking := newDirectory(l)
	l.directory = func() *directory { return asking }
	return l
}

// empty reports whether there is nothing to judge payloads by.
func (l *schemaStore) empty() bool { return l.source == nil && !l.sealed }

func (l *schemaStore) schemaFor(ctx context.Context, ref evctl.SchemaRef) (*compiledSchema, error) {
	l.mu.RLock()
	c := l.compiled[ref]
	if c == nil {
		c = l.absent[ref]
	}
	l.mu.RUnlock()
	switch {
	case c != nil:
		return c, nil
	case l.sealed:
		return l.missing(ref), nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.fetch(ctx, ref)
}

// missing answers for a ref that a sealed store does not hold.
func (l *schemaStore) missing(ref evctl.SchemaRef) *compiledSchema {
	ref.Version = 0
	if newest := l.compiled[ref]; newest != nil {
		return &compiledSchema{newest: newest.schema.Version}
	}
	return &compiledSchema{}
}

func (l *schemaStore) fetch(ctx context.Context, ref evctl.SchemaRef) (*compiledSchema, error) {
	schema, err := l.source.Get(ctx, ref)
	if err == nil {
		c := compile(schema, l.semantics(schema.Subject))
		l.compiled[ref] = c
		return c, nil
	}
	if !errors.Is(err, evctl.ErrNotFound) {
		return nil, fmt.Errorf("get schema %s: %w", ref, err)
	}
	c := &compiledSchema{}
	if ref.Version != 0 {
		newest := ref
		newest.Version = 0
		switch schema, err := l.source.Get(ctx, newest); {
		case err == nil:
			c.newest = schema.Version
		case !errors.Is(err, evctl.ErrNotFound):
			return nil, fmt.Errorf("get schema %s: %w", newest, err)
		}
	}
	if len(l.absent) >= maxAbsent {
		clear(l.absent)
	}
	l.absent[ref] = c
	return c, nil
}

// loadAll loads the subjects, all of the source if none is named, and seals the
// store. What an earlier one has compiled is not compiled again.
func (l *schemaStore) loadAll(ctx context.Context, subjects []string, earlier *schemaStore) error {
	if len(subjects) == 0 {
		var err error
		if subjects, err = subjectsOf(l.source); err != nil {
			return err
		}
	}
	for _, subject := range subjects {
		if err := l.load(ctx, subject, earlier); err != nil {
			return err
		}
	}
	l.seal()
	return nil
}

// load fetches every version of the subject, which must have one.
func (l *schemaStore) load(ctx context.Context, subject string, earlier *schemaStore) error {
	versions, err := l.source.Versions(ctx, subject)
	if err != nil {
		return fmt.Errorf("get versions of %s: %w", subject, err)
	}
	if len(versions) == 0 {
		return fmt.Errorf("get versions of %s: %w", subject, evctl.ErrNotFound)
	}
	for _, schema := range versions { // ascending: the last is the newest
		c := earlier.copyOf(schema)
		if c == nil {
			c = compile(schema, l.semantics(schema.Subject))
		}
		for _, registry := range []string{"", schema.Registry} {
			for _, version := range []int{0, schema.Version} {
				l.compiled[evctl.SchemaRef{Registry: registry, Subject: subject, Version: version}] = c
			}
		}
	}
	return nil
}

// copyOf returns a copy of the compiled schema of an equal schema, nil if there is none.
func (l *schemaStore) copyOf(schema *evctl.Schema) *compiledSchema {
	if l == nil {
		return nil
	}
	c := l.compiled[schema.SchemaRef]
	if c == nil || !sameText(c.schema, schema) || !maps.EqualFunc(c.schema.Refs, schema.Refs, sameText) {
		return nil
	}
	own := *c
	return &own
}

func sameText(a, b *evctl.Schema) bool {
	return a.ID == b.ID && a.GUID == b.GUID && a.GlueID == b.GlueID &&
		a.Format == b.Format && a.File == b.File && a.Message == b.Message && bytes.Equal(a.Text, b.Text)
}

// seal ends all fetching.
func (l *schemaStore) seal() {
	l.source, l.sealed = nil, true
	for _, c := range l.compiled {
		c.home = l
	}
	l.indexes = indexSchemas(l.compiled)
	l.directory = sync.OnceValue(func() *directory {
		d := &directory{known: map[wire.Name][]*evctl.Schema{}}
		compiled, _ := l.all(context.Background()) // sealed: no I/O, no error
		d.add(compiled)
		return d
	})
}
