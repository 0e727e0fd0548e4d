package flow

import (
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// A hierarchy finds classes, their supertypes and the methods that a call may reach.
type hierarchy struct {
	catalog  *frameworks.Catalog
	classes  map[string][]*project.Class                        // the classes by name; several modules may have a class of one name
	subtypes map[string][]*project.Class                        // the subtypes of each type at any depth, without local classes
	lineages map[*project.Class][]ancestor                      // the cached results of lineage
	members  map[*project.Class]map[signature]*classfile.Method // the cached methods of each class
}

// An ancestor is a class or one of its supertypes.
type ancestor struct {
	name  string
	class *project.Class // nil if it was not read
}

type signature struct{ name, descriptor string }

// A method is a method with its declaring class. The zero value stands for no method.
type method struct {
	*classfile.Method
	class *project.Class
}

func (m method) hasBody() bool { return m.Method != nil && m.HasCode() }

// maxAncestors bounds the supertypes of a class.
const maxAncestors = 200

func newHierarchy(classes []*project.Class, catalog *frameworks.Catalog) *hierarchy {
	h := &hierarchy{
		catalog: catalog, classes: map[string][]*project.Class{}, subtypes: map[string][]*project.Class{},
		lineages: map[*project.Class][]ancestor{}, members: map[*project.Class]map[signature]*classfile.Method{},
	}
	for _, class := range classes {
		h.classes[class.Name] = append(h.classes[class.Name], class)
	}
	for _, class := range classes {
		supertypes := h.lineage(class)[1:] // a lineage begins with the class itself
		for _, super := range supertypes {
			// The methods of a local class are inlined where the object is used, and are no targets of calls.
			if super.class != nil && !class.Local {
				h.subtypes[super.name] = append(h.subtypes[super.name], class)
			}
		}
	}
	return h
}

// class returns the class that a name means in a module, or nil. It prefers the module's own class,
// then a class that the module depends on, and then any class of that name.
func (h *hierarchy) class(name string, from *project.Module) (best *project.Class) {
	for _, class := range h.classes[name] {
		switch {
		case class.Module == from:
			return class
		case best == nil:
			best = class
		case from.Sees(class.Module) && !from.Sees(best.Module): // the first class that the module depends on
			best = class
		}
	}
	return best
}

// lineage returns a class, its superclasses, and then their interfaces.
func (h *hierarchy) lineage(class *project.Class) []ancestor {
	if known := h.lineages[class]; known != nil {
		return known
	}
	var all []ancestor
	var add func(a ancestor)
	add = func(a ancestor) {
		if len(all) == maxAncestors || slices.Contains(all, a) {
			return
		}
		all = append(all, a)
		if a.class != nil {
			for _, super := range a.class.Supertypes {
				add(ancestor{super, h.class(super, a.class.Module)})
			}
		}
	}
	add(ancestor{class.Name, class})
	h.lineages[class] = all
	return all
}

// ancestors returns the lineage of the class with a name. A class that was not read is its own only ancestor.
func (h *hierarchy) ancestors(name string, from *project.Module) []ancestor {
	if class := h.class(name, from); class != nil {
		return h.lineage(class)
	}
	return []ancestor{{name: name}}
}

func (h *hierarchy) isSubtype(name, super string, from *project.Module) bool {
	return super == object || slices.ContainsFunc(h.ancestors(name, from), func(a ancestor) bool { return a.name == super })
}

const object = "java/lang/Object"

// declared returns the method of a class itself, or nil.
func (h *hierarchy) declared(class *project.Class, s signature) *classfile.Method {
	if class == nil {
		return nil
	}
	if h.members[class] == nil {
		h.members[class] = map[signature]*classfile.Method{}
		for _, m := range class.Methods {
			h.members[class][signature{m.Name, m.Descriptor}] = m
		}
	}
	return h.members[class][s]
}

// resolve returns the method that a class declares or inherits. It prefers a method with a body to an abstract one.
func (h *hierarchy) resolve(class *project.Class, s signature) method {
	if class == nil {
		return method{}
	}
	var firstAbstract method
	for _, a := range h.lineage(class) {
		m := h.declared(a.class, s)
		if m == nil {
			continue
		}
		if m.HasCode() {
			return method{m, a.class}
		}
		if firstAbstract.Method == nil {
			firstAbstract = method{m, a.class}
		}
	}
	return firstAbstract
}

// bridged returns the method that a bridge calls in a class, or else the method itself.
// A bridge is a method that the compiler adds for generics: handle(Object) calls handle(Order).
func (h *hierarchy) bridged(class *project.Class, m method) method {
	if m.Method == nil || !m.Flags.Has(classfile.Bridge) {
		return m
	}
	code, _ := m.Code() // a damaged bridge is reported when it is read
	for _, in := range code.Instructions {
		if in.Member.Name == m.Name && in.Member.Descriptor != m.Descriptor {
			return h.resolve(class, signature{m.Name, in.Member.Descriptor})
		}
	}
	return m
}

// receivers returns the classes that a virtual call on a type may reach: the type and its subtypes.
// A subtype counts if it runs in one application with the caller; see [project.Module.RunsWith]. If an abstract
// type has no such subtype, the subtypes in other applications count, because the call must reach some implementation.
func (h *hierarchy) receivers(owner *project.Class, from *project.Module) []*project.Class {
	var near, far []*project.Class
	for _, class := range h.subtypes[owner.Name] {
		switch {
		case !slices.Contains(h.lineage(class), ancestor{owner.Name, owner}): // it extends another class of that name
		case from.RunsWith(class.Module):
			near = append(near, class)
		default:
			far = append(far, class)
		}
	}
	if near == nil && owner.Flags.Has(classfile.Abstract) {
		near = far
	}
	return append(near, owner)
}

// effect returns the catalogued effect of a method, and the type or supertype that lists the method.
func (h *hierarchy) effect(owner, name string, from *project.Module) (_ frameworks.Effect, listedBy string) {
	for _, a := range h.ancestors(owner, from) {
		if effect := h.catalog.Effect(a.name, name); effect != "" {
			return effect, a.name
		}
	}
	return "", ""
}
