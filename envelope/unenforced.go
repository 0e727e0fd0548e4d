package envelope

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/unenforced"
)

// UnenforcedRules returns a sentence that names the subjects with protovalidate rules or
// Confluent rule sets among those that c has read so far. It is empty if there are none.
func (c *Checker) UnenforcedRules() string {
	return unenforced.Note(append(c.store.compiledSchemas(), c.store.directory.schemas()...))
}

func (l *schemaStore) compiledSchemas() (schemas []*evctl.Schema) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	for _, c := range l.compiled {
		schemas = append(schemas, c.schema)
	}
	return schemas
}

func (d *directory) schemas() (schemas []*evctl.Schema) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	for _, known := range d.known {
		schemas = append(schemas, known...)
	}
	return schemas
}

func (s *loadedSchemas) schemas() (schemas []*evctl.Schema) {
	for _, c := range s.versions {
		schemas = append(schemas, c.schema)
	}
	return schemas
}
