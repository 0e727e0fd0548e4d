package trace

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
)

// A Value is a node, or a part of one.
type Value struct {
	Ref
	Path []Step // selects the part, the outermost step first
	Type Ref    // for a conversion to an interface (a Box): the Box node that names the dynamic type
	Open bool   // the node is a parameter whose caller is not chosen
	Lost bool   // a limit or an unknown function ends the trace here
}

// A Step selects a field, the entry of a map, or an element.
type Step struct {
	Name string // the name of the field or entry; for an element, "[]" followed by its index or variable
	Role string // if Name is empty, the step selects the field with this role
	At   Ref    // the Field or Element in the code, if there is one
}

// element starts the name of a step that selects an element.
const element = "[]"

func (s Step) isField() bool { return !strings.HasPrefix(s.Name, element) }

func (s Step) selectsByRole() bool { return s.Name == "" }

// owner returns the repository's struct that declares the field of a step, or "".
func (s Step) owner() string { return s.At.Def().Key }

// embeds reports whether a step selects an embedded struct.
func (s Step) embeds() bool {
	selection := s.At.Def()
	return selection.Op == lineage.Field && lineage.Form(selection.Index) == lineage.Embedded
}

// mayBePromoted reports whether an Embedded may hold the field of a step.
func (s Step) mayBePromoted(embedded *lineage.Node) bool {
	promotesAny := embedded.Text != ""    // Text lists the promoted fields
	if s.selectsByRole() && promotesAny { // any promoted field may have the role
		return true
	}
	return embedded.Promotes(s.Name)
}

// selects reports whether a step may select a Part, and whether it surely does.
func (s Step) selects(part *lineage.Node) (may, surely bool) {
	if s.selectsByRole() {
		hasRole := part.Role == s.Role
		return hasRole, hasRole
	}
	if hasComputedName(part) {
		return true, false
	}
	if hasName := part.Text == s.Name; hasName {
		return true, true
	}
	selectsAnyEntry := !s.isField() // m[k] may be the entry m["id"]
	return selectsAnyEntry, false
}

// hasComputedName reports whether a Part is an entry whose key is no constant, as in m[k] = v.
func hasComputedName(part *lineage.Node) bool { return len(part.In) > 1 }

// prepend returns a new path that starts with a step.
func prepend(s Step, path []Step) []Step { return slices.Concat([]Step{s}, path) }

// Is reports whether a value is a whole node with an operation.
func (v Value) Is(op lineage.Op) bool { return v.Def().Op == op && len(v.Path) == 0 && !v.Lost }

// Select returns a part of a value.
func (v Value) Select(s Step) Value { return Value{Ref: v.Ref, Path: append(slices.Clip(v.Path), s)} }

// Field returns a field or an entry of a value.
func (v Value) Field(name string) Value { return v.Select(Step{Name: name}) }

// Elements returns any element of a value.
func (v Value) Elements() Value { return v.Field(element) }

// InField reports whether the path selects a field or an entry, and not only elements.
func (v Value) InField() bool { return slices.ContainsFunc(v.Path, Step.isField) }

// Fields returns the names of the fields and entries in the path.
func (v Value) Fields() (names []string) {
	for _, s := range v.Path {
		if s.isField() {
			names = append(names, s.Name)
		}
	}
	return names
}

// Last returns the last step of the path, or the zero Step.
func (v Value) Last() Step {
	if len(v.Path) == 0 {
		return Step{}
	}
	return v.Path[len(v.Path)-1]
}

// Same reports whether two values are the same part of one node.
func (v Value) Same(other Value) bool { return v.Key() == other.Key() }

// A Key is the comparable form of a Value.
type Key struct {
	Ref
	path string
}

// Key returns the identity of a value.
func (v Value) Key() Key {
	const roleMark, stepEnd = 1, 0
	path := make([]byte, 0, 128)
	for _, s := range v.Path {
		if s.Role != "" {
			path = append(path, roleMark)
		}
		path = append(path, cmp.Or(s.Role, s.Name)...)
		path = append(path, stepEnd)
	}
	return Key{v.Ref, string(path)}
}

// Overlaps reports whether one of two values is, or is a part of, the other.
func (k Key) Overlaps(other Key) bool {
	return k.Ref == other.Ref && (strings.HasPrefix(k.path, other.path) || strings.HasPrefix(other.path, k.path))
}

// maxPath bounds the steps of a path.
const maxPath = 8

// TooDeep reports whether the path of a value is beyond the limit. Such a value is lost.
func (v Value) TooDeep() bool { return len(v.Path) > maxPath }
