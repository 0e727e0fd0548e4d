package service

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"sync"

	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/sqlschema"
)

// loadMigrations lists the migrations of each store. They are parsed when a rule first
// asks for the schema, which also adds the faults of their files.
func (s *Service) loadMigrations() error {
	schemas := map[string]func() *sqlschema.Schema{}
	hidden.Of(s).Schemas = schemas
	for _, id := range slices.Sorted(maps.Keys(s.Spec.Stores)) {
		folder := s.Spec.Stores[id].Migrations
		if folder == "" {
			schemas[id] = sync.OnceValue(func() *sqlschema.Schema { return s.applyMigrations(id, nil) })
			continue
		}
		if !s.exists(folder, "spec", "stores", id, "migrations") {
			continue
		}
		files, err := sqlschema.List(s.fsys, s.resolve(folder))
		if err != nil {
			return fmt.Errorf("read %s: %w", folder, err)
		}
		s.Files = append(s.Files, files...)
		if base := s.baseFiles(); base != nil { // deleting a migration changes the service too
			before, _ := sqlschema.List(base, s.resolve(folder))
			s.Files = append(s.Files, before...)
		}
		schemas[id] = sync.OnceValue(func() *sqlschema.Schema { return s.applyMigrations(id, files) })
	}
	return nil
}

// applyMigrations applies what the code creates with pavedroad.Migrate, then the files. Without
// migrations in SQL, it takes the tables that the probe read from the database.
func (s *Service) applyMigrations(store string, files []string) *sqlschema.Schema {
	var cache *diskcache.Cache
	if s.Org != nil {
		cache = hidden.Of(s.Org).Cache
	}
	var schema *sqlschema.Schema
	if file, text, ok := s.observed(evidence.StoreSource(store)); ok && !sqlschema.AllSQL(files) {
		schema = sqlschema.ApplyText(file, text, cache)
	} else {
		schema = sqlschema.ApplyWithLibrary(s.fsys, files, cache, hidden.Of(s).Code.Library)
	}
	for _, e := range schema.Errors {
		s.fault(Unreadable, e.Position.File, e.Position, "%s", e.Message)
	}
	return schema
}

func (s *Service) baseFiles() fs.FS {
	if s.Org == nil {
		return nil
	}
	return hidden.Of(s.Org).Base
}
