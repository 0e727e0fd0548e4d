package jsonschema

import (
	"fmt"

	"github.com/evctl/evctl/compat/internal/disguise"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
)

// A loneProperty is one that only one version has.
type loneProperty struct {
	*compile.Part
	near *compile.Site // see renamer
}

type loneField = disguise.Field[loneProperty]

// collect notes the properties that only one version of an object has.
func (r *renamer) collect(was, is reasons.Location) {
	r.lone.Gone = append(r.lone.Gone, r.fields(was, is.Children(), r.near)...)
	r.lone.Came = append(r.lone.Came, r.fields(is, was.Children(), r.near)...)
}

// fields lists the properties of an object that are not among others.
func (r *renamer) fields(object reasons.Location, others []*compile.Part, near *compile.Site) (fields []*loneField) {
	required := map[string]bool{}
	for _, s := range object.Sites() {
		for _, name := range s.Node().ItemsOf("required") {
			required[name.Text] = true
		}
	}
	known := childrenOf(others).first
	for _, p := range object.Children() {
		if p.Keyword != "properties" || known[p.Step] != nil {
			continue
		}
		known[p.Step] = p
		f := &loneField{Source: loneProperty{p, near}, Kind: looseKind(p.Sub), Optional: !required[p.Name], Renamed: r.renamed[p.Sub]}
		f.In, f.Name = r.place, p.Name
		fields = append(fields, f)
	}
	return fields
}

// inside lists the properties of the object, or of the list of objects, that a property holds.
func (r *renamer) inside(p loneProperty) (fields []*loneField) {
	if p.Doc == r.main {
		p.near = p.Sub
	}
	for _, value := range alternatives(p.Sub) {
		if items := subschema(value, "items"); items != nil {
			value = reasons.Start(items)
		}
		fields = append(fields, r.fields(value, nil, p.near)...)
	}
	return fields
}

// alternatives returns the location of a schema, and those of the branches of its unions.
func alternatives(schema *compile.Site) []reasons.Location {
	all := []reasons.Location{reasons.Start(schema)}
	for _, s := range all[0].Sites() {
		if s.Nullable() != nil { // the location has that branch
			continue
		}
		for _, keyword := range []string{"anyOf", "oneOf"} {
			for _, n := range s.Node().ItemsOf(keyword) {
				if branch := s.Branch(keyword, n); branch != nil {
					all = append(all, reasons.Start(branch.Sub))
				}
			}
		}
	}
	return all
}

// looseKind spells the types of a schema without null, and takes integers for numbers.
func looseKind(schema *compile.Site) string {
	var types logic.Types
	for _, value := range alternatives(schema) {
		types |= typesAt(value) &^ logic.Null
	}
	if number, _ := logic.TypeNamed("number"); types&number != 0 {
		types |= number
	}
	if schema.Lit == logic.True {
		return ""
	}
	return fmt.Sprint(types)
}

// reportDisguised warns of the renames in disguise among the collected properties.
func (r *renamer) reportDisguised() {
	for _, p := range r.lone.Pairs(r.inside) {
		r.near = p.Came.near
		r.add(p.Warning, spot{p.Gone.Doc, p.Gone.Pointer()}, spot{p.Came.Doc, p.Came.Pointer()})
	}
}
