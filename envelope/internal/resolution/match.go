package resolution

import (
	"slices"

	"github.com/evctl/evctl/internal/schema/avro"
)

// matches compares the outside of two types: kinds, names and sizes.
func matches(w, r *avro.Type) bool {
	switch {
	case w.Kind != r.Kind:
		return promotes(w.Kind, r.Kind)
	case w.Kind == avro.Enum || w.Kind == avro.Fixed:
		return w.Size == r.Size && (hasName(r, w.Name) || w.ShortName() == r.ShortName())
	}
	return true
}

func hasName(t *avro.Type, name string) bool { return t.Name == name || t.HasAlias(name) }

func promotes(w, r avro.Kind) bool {
	isNumber := func(k avro.Kind) bool { return avro.Int <= k && k <= avro.Double }
	isSized := func(k avro.Kind) bool { return k == avro.Bytes || k == avro.String }
	return isNumber(w) && isNumber(r) && w < r || isSized(w) && isSized(r)
}

// branch returns the branch of a reader's union that reads a writer's type, or nil.
func (p *planner) branch(w, union *avro.Type) *avro.Type {
	preferences := []func(*avro.Type) bool{
		func(b *avro.Type) bool { return b.Kind == w.Kind && b.Name == w.Name },
		func(b *avro.Type) bool { return b.Kind == w.Kind && b.HasAlias(w.Name) },
		func(b *avro.Type) bool { return b.ShortName() == w.ShortName() && p.fits(w, b) },
		func(b *avro.Type) bool { return p.fits(w, b) },
	}
	for _, preferred := range preferences {
		if i := slices.IndexFunc(union.Branches, preferred); i >= 0 {
			return union.Branches[i]
		}
	}
	return nil
}

// fits reports whether two types match, and so do the fields of two records.
func (p *planner) fits(w, r *avro.Type) bool {
	if !matches(w, r) {
		return false
	}
	s := p.step(w, r)
	return s.refusal == "" && !slices.ContainsFunc(s.fields, func(f field) bool { return f.refusal != "" })
}

// targetsOf returns the reader's field for each field of the writer, or nil in its place.
// An alias counts only if the writer has no field with the name of the reader's.
func targetsOf(w, r *avro.Type) []*avro.Field {
	targets := make([]*avro.Field, len(w.Fields))
	for i, f := range w.Fields {
		targets[i] = r.Field(f.Name)
	}
	for _, f := range r.Fields {
		for _, alias := range f.Aliases {
			if source := w.Field(alias); source != nil && w.Field(f.Name) == nil {
				targets[source.Index] = f
			}
		}
	}
	return targets
}
