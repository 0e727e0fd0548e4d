package envelope

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/program"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/schema/eventtype"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/schema/opaque"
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

	unread    bool // the source failed to return the subject, so schema has only a ref
	deleted   bool // the source no longer has the version
	fetched   bool // a record asked for the version, which a refresh need not list
	unbundled bool // only an id finds the schema, and no loaded version has its text

	vacuous error // why the schema accepts every payload: a stream warns of it

	bytes *codec             // of a schema that is no JSON Schema
	names func() []wire.Name // that headers may have for the schema

	id    func() string // its absolute $id, or ""
	shape func() shape

	// The libraries word the faults. They are compiled when the first is asked for.
	writer func() (*jsonschema.Validator, error)
	reader func() (*jsonschema.Validator, error)
}

// subject returns the subject of the compiled schema; empty if there is none.
func (c *compiledSchema) subject() string {
	if c == nil || c.schema == nil {
		return ""
	}
	return c.schema.Subject
}

// accepts reports whether a JSON Schema plainly accepts a text in the role.
func (c *compiledSchema) accepts(role Role, text []byte) bool {
	p, m := c.writes, program.Get(text) // Program.Validate would allocate a fault
	defer m.Free()
	if role.reads {
		p = c.reads
	}
	end := m.Run(p, m.Space(0), 0)
	return end >= 0 && m.End(end) >= 0
}

func newCompiledSchema(schema *evctl.Schema, semantics evctl.Semantics) *compiledSchema {
	c := &compiledSchema{schema: schema, legal: eventtype.IsLegal(schema.Subject), ref: []byte(schema.SchemaRef.String())}
	c.names = sync.OnceValue(func() []wire.Name { return namesOf(c) })
	c.id = sync.OnceValue(func() string { return absoluteID(schema) })
	c.shape = sync.OnceValue(func() shape { return shapeOf(schema, semantics) })
	return c
}

// compile prepares a schema. If that fails, the result holds the error, which is
// reported for each event.
func compile(schema *evctl.Schema, semantics evctl.Semantics) *compiledSchema {
	c := newCompiledSchema(schema, semantics)
	if c.err = opaque.Refuse(schema); c.err != nil {
		return c
	}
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
	directory *directory
	ids       idIndex

	asksRegistry bool           // a registry is asked for unknown schema ids
	loaded       *loadedSchemas // of a Validator; nil in other stores
	byHeader     headerIndex    // likewise

	typeSettings eventtype.Settings
	typeIndex    atomic.Pointer[eventtype.Index]
	listing      sync.Mutex
	listed       bool // see listRemoteSubjects

	mu       sync.RWMutex
	compiled map[evctl.SchemaRef]*compiledSchema
	absent   map[evctl.SchemaRef]*compiledSchema
	named    *sync.Map // *evctl.Schema to *compiledSchema; see compileNamed

	streamSubjects sync.Map // the set of names that may be those of Protobuf messages
}

func newSchemaStore(source evctl.Source, options Options) *schemaStore {
	l := &schemaStore{
		source: source, semantics: options.semantics,
		compiled: map[evctl.SchemaRef]*compiledSchema{},
		absent:   map[evctl.SchemaRef]*compiledSchema{},
		named:    &sync.Map{},
	}
	l.directory = &directory{known: map[wire.Name][]*evctl.Schema{}, list: l.all}
	l.typeSettings = options.typeSettings(source)
	l.typeIndex.Store(l.typeSettings.Index(localSubjects(source)))
	return l
}

// empty reports whether there is nothing to judge payloads by.
func (l *schemaStore) empty() bool { return l.source == nil && !l.sealed }

// schemaFor returns the schema of a ref, whose subject may be an event type.
func (l *schemaStore) schemaFor(ctx context.Context, ref evctl.SchemaRef) (*compiledSchema, error) {
	c, err := l.schemaOfSubject(ctx, l.resolve(ref))
	if err != nil || l.sealed || c.schema != nil || c.newest > 0 {
		return c, err
	}
	if err := l.listRemoteSubjects(ctx); err != nil {
		return nil, err
	}
	return l.schemaOfSubject(ctx, l.resolve(ref))
}

// resolve replaces an event type in a ref with its subject.
func (l *schemaStore) resolve(ref evctl.SchemaRef) evctl.SchemaRef {
	ref.Subject = l.types().Subject(ref.Subject)
	return ref
}

func (l *schemaStore) schemaOfSubject(ctx context.Context, ref evctl.SchemaRef) (*compiledSchema, error) {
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
		l.loaded.demandSubject(ctx, ref.Subject)
		return l.missing(ref), nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.fetch(ctx, ref)
}

// missing answers for a ref that a Validator's store does not hold.
func (l *schemaStore) missing(ref evctl.SchemaRef) *compiledSchema {
	if err := l.loaded.unread[ref.Subject]; err != nil {
		c := newCompiledSchema(&evctl.Schema{SchemaRef: ref}, evctl.Semantics{})
		c.err, c.unread = err, true
		c.names = func() []wire.Name { return nil }
		return c
	}
	ref.Version = 0
	if newest := l.compiled[ref]; newest != nil {
		return &compiledSchema{newest: newest.schema.Version}
	}
	return &compiledSchema{}
}

func (l *schemaStore) fetch(ctx context.Context, ref evctl.SchemaRef) (*compiledSchema, error) {
	schema, err := l.get(ctx, ref)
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
		switch schema, err := l.get(ctx, newest); {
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

// get asks the source. A registry without a name answers to the default name.
func (l *schemaStore) get(ctx context.Context, ref evctl.SchemaRef) (*evctl.Schema, error) {
	schema, err := l.source.Get(ctx, ref)
	if _, mayBeMessage := l.streamSubjects.Load(ref.Subject); mayBeMessage && ref.Registry == "" && errors.Is(err, evctl.ErrNotFound) {
		return l.getMessage(ctx, ref)
	}
	if !isLocal(l.source) || ref.Registry != bundlefile.DefaultRegistry || !errors.Is(err, evctl.ErrNotFound) {
		return schema, err
	}
	ref.Registry = ""
	if schema, err = l.source.Get(ctx, ref); err == nil && schema.Registry != "" {
		return nil, evctl.ErrNotFound
	}
	return schema, err
}

// seal ends all fetching.
func (l *schemaStore) seal() {
	l.source, l.sealed = nil, true
	for _, c := range l.compiled {
		c.home = l
	}
	l.indexes = indexSchemas(l.compiled)
}

// compileNamed compiles a schema of the directory, which the source may not hold.
func (l *schemaStore) compileNamed(schema *evctl.Schema) *compiledSchema {
	c, ok := l.named.Load(schema)
	if !ok {
		c, _ = l.named.LoadOrStore(schema, compile(schema, l.semantics(schema.Subject)))
	}
	return c.(*compiledSchema)
}
