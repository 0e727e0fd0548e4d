package embedded

import (
	"context"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/resolve"
)

// A catalog implements resolve.Catalog for one registry. It names the subjects of other
// registries REGISTRY/SUBJECT.
type catalog struct {
	reader   *reader
	subjects map[string]*subject
	files    map[string]string // file to subject
}

func (r *reader) newResolver(registry string, subjects []*subject, importRoots ...string) *resolve.Resolver {
	c := catalog{reader: r, subjects: map[string]*subject{}, files: map[string]string{}}
	for _, s := range subjects {
		name := s.name
		if s.registry != registry {
			name = s.registry + "/" + name
		}
		c.subjects[name] = s
		for _, file := range s.Files {
			c.files[file] = name
		}
	}
	return resolve.New(resolve.Config{Files: r.fsys, Catalog: c, Parsers: linkedParsers{}, Registry: registry, Dir: ".", ImportRoots: importRoots})
}

func (c catalog) Subjects() []string { return slices.Sorted(maps.Keys(c.subjects)) }

func (c catalog) Subject(name string) (resolve.Subject, bool) {
	s := c.subjects[name]
	if s == nil {
		return resolve.Subject{}, false
	}
	return s.Subject, true
}

func (c catalog) SubjectOf(file string) string { return c.files[file] }

func (c catalog) IsCopy(file string) bool { return c.reader.copies[file] }

func (c catalog) Versions(_ context.Context, name string) ([]*evctl.Schema, error) {
	return c.subjects[name].versions, c.subjects[name].err
}

func (c catalog) Read(file string) *resolve.Document { return c.reader.document(file) }
