// Package embedded reads a folder in the embedded layout, REGISTRY/SUBJECT/VERSION.EXT, for
// producers. It needs neither git nor evctl.yaml.
package embedded

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/resolve"
)

// Contents are the schemas of a folder.
type Contents struct {
	Versions []*evctl.Schema         // with their references
	Policies map[string]evctl.Policy // of the subjects whose subject.yaml sets one
	Broken   map[string]error        // by subject: why it cannot be read
	Skipped  map[string]error        // by path: schema files that cannot be converted, or that no version uses
	// Unpinned lists the versions that use a name which several versions of a subject declare.
	Unpinned []*evctl.Schema
}

// A reader holds a folder's files while they are read.
type reader struct {
	Contents
	fsys      fs.FS
	subjects  []*subject
	others    []string        // the files that are no version and no subject.yaml
	copies    map[string]bool // those that stand for a version
	consulted map[string]bool // by a reference
	documents map[string]*resolve.Document
}

// Read reads all schemas of a folder. It fails if the folder cannot be listed, or has
// schemas only in another layout.
func Read(fsys fs.FS) (Contents, error) {
	r := &reader{
		Contents: Contents{Policies: map[string]evctl.Policy{}, Broken: map[string]error{}, Skipped: map[string]error{}},
		fsys:     fsys, copies: map[string]bool{}, consulted: map[string]bool{}, documents: map[string]*resolve.Document{},
	}
	if err := r.list("."); err != nil {
		return Contents{}, err
	}
	registries := map[string][]*subject{}
	for _, s := range r.subjects {
		if err := r.load(s); err != nil {
			r.Broken[s.name], s.err = err, err
		}
		registries[s.registry] = append(registries[s.registry], s)
	}
	for _, name := range slices.Sorted(maps.Keys(registries)) {
		r.resolveRegistry(name, registries[name])
	}
	for _, file := range r.others {
		if r.copies[file] || r.consulted[file] || !r.isSchema(file) {
			continue
		}
		if len(r.subjects) == 0 {
			return Contents{}, r.wrongLayout(file)
		}
		r.Skipped[file] = notAVersion(file)
	}
	return r.Contents, nil
}

func (r *reader) document(file string) *resolve.Document {
	if r.documents[file] == nil {
		r.documents[file] = resolve.Read(r.fsys, file)
	}
	return r.documents[file]
}

// load reads the settings and the texts of a subject.
func (r *reader) load(s *subject) error {
	settings, err := readSettings(r.fsys, s.settingsFile)
	if err != nil {
		return err
	}
	s.Pins = settings.pins
	if settings.policy != "" {
		r.Policies[s.name] = settings.policy
	}
	for _, number := range slices.Sorted(maps.Keys(s.Files)) {
		d := r.document(s.Files[number])
		if d.Err != nil {
			return fmt.Errorf("%s: %w", s.Files[number], d.Err)
		}
		if err := resolve.ConversionError(d.Schema); err != nil {
			r.Skipped[d.Schema.File] = err // the version keeps its number, and does not compile
		}
		version := *d.Schema
		version.SchemaRef = evctl.SchemaRef{Registry: s.registry, Subject: s.name, Version: number}
		version.Message, version.Retired = settings.message, slices.Contains(settings.retired, number)
		s.versions = append(s.versions, &version)
	}
	return nil
}

// resolveRegistry resolves references within their registry, as the gate does. Where that
// fails, the whole folder stands in for the import-roots of evctl.yaml.
func (r *reader) resolveRegistry(registry string, subjects []*subject) {
	own := r.newResolver(registry, subjects)
	wide := r.newResolver(registry, r.subjects, registry, ".")
	ctx := context.Background() // nothing waits
	for _, s := range subjects {
		scope := resolve.Scope{Pins: s.Pins}
		for _, v := range s.versions {
			result := own.Resolve(ctx, v, scope)
			if result.Partial {
				result = wide.Resolve(ctx, v, scope)
			}
			if len(result.Refs) > 0 {
				v.Refs = result.Refs
			}
			if len(result.Unpinned) > 0 {
				r.Unpinned = append(r.Unpinned, v)
			}
			maps.Copy(r.consulted, result.Consulted)
			r.Versions = append(r.Versions, v)
		}
	}
}
