package envelope

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/eventtype"
)

// A schemaIndex looks up the compiled schemas of one registry without allocating.
type schemaIndex struct {
	registry string                       // empty: whichever
	versions map[string][]*compiledSchema // of each subject, ascending
}

// indexSchemas arranges the compiled schemas that have a version in their ref.
func indexSchemas(compiled map[evctl.SchemaRef]*compiledSchema) []schemaIndex {
	var refs []evctl.SchemaRef
	for ref := range compiled {
		if ref.Version > 0 {
			refs = append(refs, ref)
		}
	}
	slices.SortFunc(refs, func(a, b evctl.SchemaRef) int {
		return cmp.Or(cmp.Compare(a.Registry, b.Registry), cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Version, b.Version))
	})
	var indexes []schemaIndex
	for len(refs) > 0 {
		n := slices.IndexFunc(refs, func(r evctl.SchemaRef) bool { return r.Registry != refs[0].Registry })
		if n < 0 {
			n = len(refs)
		}
		indexes, refs = append(indexes, newSchemaIndex(refs[:n], compiled)), refs[n:]
	}
	return indexes
}

func newSchemaIndex(refs []evctl.SchemaRef, compiled map[evctl.SchemaRef]*compiledSchema) schemaIndex {
	s := schemaIndex{registry: refs[0].Registry, versions: map[string][]*compiledSchema{}}
	for _, ref := range refs {
		s.versions[ref.Subject] = append(s.versions[ref.Subject], compiled[ref])
	}
	return s
}

// find returns nil for a type or version that is not there.
func (s *schemaIndex) find(types *eventtype.Index, name []byte, version int64) *compiledSchema {
	versions := s.versions[string(name)]
	if versions == nil {
		versions = s.versions[types.Find(name)]
	}
	if i := version - 1; i < int64(len(versions)) && int64(versions[i].schema.Version) == version {
		return versions[i] // none is missing
	}
	i, ok := slices.BinarySearchFunc(versions, version, func(c *compiledSchema, v int64) int { return cmp.Compare(int64(c.schema.Version), v) })
	if !ok {
		return nil
	}
	return versions[i]
}
