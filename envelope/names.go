package envelope

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/schema/guid"
)

// namesOf are what headers may call the schema.
func namesOf(c *compiledSchema) (names []wire.Name) {
	for _, format := range []wire.Format{wire.Confluent, wire.GUID, wire.Glue, wire.SingleObject} {
		if name := c.told(format); name.Format != wire.Bare {
			names = append(names, name)
		}
	}
	if c.schema.GUID != "" {
		return names
	}
	for _, id := range guid.Of(c.schema) {
		if name := (wire.Name{Format: wire.GUID, UUID: id}); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// A directory says which schemas the names in headers mean. It is safe for
// concurrent use.
type directory struct {
	list func(context.Context) ([]*compiledSchema, error) // all that the source has; nil once it is read, or cannot be
	ask  idResolver                                       // of what that does not tell; nil if nobody can be asked

	reading sync.Mutex // held while others are asked
	missed  int        // names that were asked for in vain
	mu      sync.RWMutex
	known   map[wire.Name][]*evctl.Schema
}

// Events choose the names: so many are asked for in vain, and as many remembered
// as a source may know.
const (
	maxMissed = 1000
	maxNames  = 100_000
)

// An idResolver asks a registry for the schemas that a header's name stands for.
type idResolver func(context.Context, wire.Name) ([]*evctl.Schema, error)

// The sources that resolve names. The last two are the registries of packages confluent
// and glue, which this package must not import.
type (
	nameSource interface {
		Called(context.Context, wire.Name) ([]*evctl.Schema, error)
	}
	confluentSource interface {
		ByID(context.Context, uint32) ([]*evctl.Schema, error)
		ByGUID(context.Context, string) ([]*evctl.Schema, error)
	}
	glueSource interface {
		ByID(context.Context, string) ([]*evctl.Schema, error)
	}
)

// idResolverOf returns nil for a source that resolves no names.
func idResolverOf(source evctl.Source) idResolver {
	switch s := source.(type) {
	case nameSource:
		return s.Called
	case confluentSource:
		return func(ctx context.Context, name wire.Name) ([]*evctl.Schema, error) {
			switch name.Format {
			case wire.Confluent:
				return s.ByID(ctx, name.ID)
			case wire.GUID:
				return s.ByGUID(ctx, name.Text())
			}
			return nil, nil
		}
	case glueSource:
		return func(ctx context.Context, name wire.Name) ([]*evctl.Schema, error) {
			if name.Format != wire.Glue {
				return nil, nil
			}
			return s.ByID(ctx, name.Text())
		}
	}
	return nil
}

// get returns what is known of a name.
func (d *directory) get(name wire.Name) (schemas []*evctl.Schema, known bool) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	schemas, known = d.known[name]
	return schemas, known
}

// find asks for what is not known yet.
func (d *directory) find(ctx context.Context, name wire.Name) ([]*evctl.Schema, error) {
	if schemas, known := d.get(name); known {
		return schemas, nil
	}
	d.reading.Lock()
	defer d.reading.Unlock()
	if d.list != nil {
		compiled, err := d.list(ctx)
		if err != nil {
			return nil, err
		}
		d.list = nil
		d.add(compiled)
	}
	schemas, known := d.get(name)
	if known || d.ask == nil {
		return schemas, nil
	}
	schemas, err := d.ask(ctx, name)
	if err == nil && len(schemas) == 0 {
		d.missed++
	}
	if err == nil && d.missed > maxMissed {
		err = fmt.Errorf("stopped after %d schema ids that the registry does not know; the events may come from a different registry", maxMissed)
	}
	if err != nil {
		return nil, fmt.Errorf("look up %s: %w", name.Schema(), err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.known) < maxNames {
		d.known[name] = schemas
	}
	return schemas, nil
}

// add notes the names of compiled schemas.
func (d *directory) add(compiled []*compiledSchema) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range compiled {
		for _, name := range c.names() {
			d.known[name] = append(d.known[name], c.schema)
		}
	}
}

// all returns the compiled schemas of all versions.
func (l *schemaStore) all(ctx context.Context) (compiled []*compiledSchema, err error) {
	versions, err := l.versions(ctx)
	if err != nil {
		return nil, err
	}
	for _, v := range versions {
		c, err := l.schemaFor(ctx, v.SchemaRef)
		if err != nil {
			return nil, err
		}
		if c.schema != nil {
			compiled = append(compiled, c)
		}
	}
	for _, v := range remoteOnlyVersions(l.source) {
		compiled = append(compiled, l.compileNamed(v))
	}
	return compiled, nil
}

// versions returns all versions by subject and number, none of a source that does not list
// its subjects.
func (l *schemaStore) versions(ctx context.Context) (all []*evctl.Schema, err error) {
	if l.sealed {
		for ref, c := range l.compiled {
			if ref == c.schema.SchemaRef {
				all = append(all, c.schema)
			}
		}
	}
	for _, subject := range localSubjects(l.source) {
		versions, err := l.source.Versions(ctx, subject)
		if err != nil {
			return nil, fmt.Errorf("get versions of %s: %w", subject, err)
		}
		all = append(all, versions...)
	}
	slices.SortFunc(all, func(a, b *evctl.Schema) int {
		return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Version, b.Version))
	})
	return all, nil
}
