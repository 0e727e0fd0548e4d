package avro

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	model "github.com/evctl/evctl/internal/schema/avro"
)

// dependsOnOpaque reports whether only the content of an opaque type could tell if the reader
// reads wt. writer is wt, or the union that holds wt.
func dependsOnOpaque(reader, writer, wt *model.Type) bool {
	replacesWriter := func(t *model.Type) bool { return t.Opaque && branch(writer, t) == nil }
	return wt.Opaque || replacesWriter(reader) || slices.ContainsFunc(reader.Branches, replacesWriter)
}

// opaque compares two types of which one is or holds an opaque type. An opaque type equals a
// later type of its name, which the repository may have gained since.
func (r *resolver) opaque(rt, wt *model.Type, at *frame) {
	old, new := oldAndNew(r.dir, rt, wt)
	if old.Opaque && old.Name == new.Name {
		return
	}
	what := r.changed(r.element(at), typeName(rt), typeName(wt))
	if old.Name != "" && old.Name == new.Name {
		what.message = "the type " + old.Name + " of " + r.element(at) + " is no longer declared here"
	}
	what.message += ", and a type outside the repository cannot be compared"
	reader, writer := fieldPlaces(rt, wt, at)
	f := r.findingOf(rules.Undecided, reader, writer, what)
	f.Key, f.Direction = typeName(old), ""
	f.Remedy = "keep the type, or compare the two types manually and accept the change"
	r.verdict = worse(r.verdict, evctl.Undecided)
	r.findings = append(r.findings, f)
}
