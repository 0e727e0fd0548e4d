package avro

import (
	"cmp"
	"strings"
)

// Roots returns the schema's type, and the types of a protocol.
func (s *Schema) Roots() []*Type {
	if s.Protocol == nil {
		return []*Type{s.Root}
	}
	return append([]*Type{s.Root}, s.Protocol.Types...)
}

// PlaceNames names the places of all types and fields without positions, such as Order/total/type.
// They leave out the schema's own namespace, and are part of the stored identity of a break.
func (s *Schema) PlaceNames() map[Place]string {
	names, seen := map[Place]string{}, map[*Type]bool{}
	namespace := cmp.Or(s.Root, &Type{}).Namespace()
	var visit func(t *Type, name string)
	visit = func(t *Type, name string) {
		if t == nil || seen[t] {
			return
		}
		seen[t] = true
		if t.Name != "" {
			name = strings.TrimPrefix(t.Name, namespace+".")
		}
		names[t.Place] = name
		for _, f := range t.Fields {
			names[f.Place] = name + "/" + f.Name
			visit(f.Type, name+"/"+f.Name+"/type")
		}
		for i, branch := range t.Branches {
			use := name + "/" + branch.Kind.String()
			names[t.Uses[i]] = use
			visit(branch, use)
		}
		visit(t.Items, name+"/items")
	}
	for _, root := range s.Roots() {
		visit(root, "")
	}
	return names
}
