package flow

import (
	"cmp"
	"math"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file finds the origin of a value: the database, the routine's receiver or a parameter.
// A part of an object, such as a field's value or a collection's element, has the root of that object.

// An origin says from where a value was reached. The zero value stands for a new or unknown object.
type origin struct {
	// root is fromDatabase, or the position of a value among the routine's receiver and parameters, from 1.
	root          int
	entity, field string // the nearest entity that holds the value, and the field that does; "" if none was passed
	read          string // the entity that a repository has read, or ""
	viaLibrary    bool   // a library has returned the value, which may be a copy and no part of the entity
}

// fromDatabase is the root of what a database read returns. It is the highest root, so that it wins where paths join.
const fromDatabase = math.MaxInt

// origin returns the origin of a value.
func (v value) origin() origin {
	if v.from == nil {
		return origin{}
	}
	return *v.from
}

// either returns the origin of a value that is one of two.
func either(a, b value) *origin {
	if b.origin().root > a.origin().root {
		return b.from
	}
	return cmp.Or(a.from, b.from)
}

// A typeInModule is the name of a class, as a module sees it.
type typeInModule struct {
	name   string
	module *project.Module
}

// isEntity reports whether JPA writes the changes of a class's objects.
func (r *reader) isEntity(typ string) bool {
	key := typeInModule{typ, r.module}
	if _, known := r.entities[key]; !known {
		r.entities[key] = r.typeHas(typ, frameworks.Entity, r.module)
	}
	return r.entities[key]
}

// partOf returns the origin of the value in an object's field. The field may be "" if it is not known.
func (r *reader) partOf(holder value, field string) *origin {
	o := holder.origin()
	if o.root == 0 || r.isTransient(holder.typ, field) {
		return nil
	}
	if isUncast := holder.typ == object && o.entity == ""; isUncast { // the compiler casts no argument for a parameter of type Object
		holder.typ = o.read
	}
	switch {
	case r.isEntity(holder.typ):
		o.entity, o.field = holder.typ, field
	case o.viaLibrary && !r.isEmbeddable(holder.typ): // a copy of a collection, or an object that a stream has made
		return nil
	}
	o.viaLibrary = false
	return &o
}

// isEmbeddable reports whether JPA stores the objects of a class as parts of an entity.
func (r *reader) isEmbeddable(typ string) bool {
	class := r.class(typ, r.module)
	return class != nil && hasAnnotation(class.Annotations, "Embeddable")
}

// atCall translates an origin in a callee into the origin in the caller. It returns nil for a new or unknown object.
func (r *reader) atCall(in invocation, inner origin) *origin {
	if inner.root == fromDatabase {
		return &inner
	}
	if inner.root == 0 || inner.root > len(in.all) {
		return nil
	}
	arg := in.all[inner.root-1]
	outer := arg.origin()
	outer.viaLibrary = outer.viaLibrary || inner.viaLibrary
	if inner.entity == "" {
		return &outer
	}
	inner.root = outer.root
	if r.isSubtype(arg.typ, inner.entity, r.module) { // the callee may know only a mapped superclass
		inner.entity = arg.typ
	}
	return &inner
}

// elementOf returns the origin of what a library's method takes from its receiver, such as an Optional, a list or a page.
func elementOf(in invocation) *origin {
	o := in.receiver.origin()
	mayClone := in.Name == "clone" || in.isStatic() && !isPlatform(in.Owner)
	if o.root == 0 || mayClone {
		return nil
	}
	isView := beginsWith(in.Name, "iterator values key entry sub require")
	o.viaLibrary = o.viaLibrary || !isView
	return &o
}

// resultOf returns the origin of the result of a library's method, whose closures have returned a value.
func resultOf(in invocation, result, returned value) *origin {
	if converts := beginsWith(in.Name, "map flat transform") && len(in.args) > 0; converts { // as in orders.stream().map(Order::toView)
		return returned.from
	}
	return either(result, returned)
}

// isCollection reports whether a class may be a collection or a map, or holds the functions for them.
func isCollection(class string) bool {
	isOther := hasAnyPrefix(class, "java/util/function/", "java/util/stream/", "java/util/Optional", "java/util/Objects")
	return hasAnyPrefix(class, "java/util/", "kotlin/collections/") && !isOther
}

// collect gives a collection that the routine has created the origin of an element, as in new ArrayList<>(order.lines).
// All copies of the collection's value share that origin.
func collect(in invocation) {
	isNew := in.receiver.exact && in.receiver.from != nil && strings.HasPrefix(in.receiver.typ, "java/util/")
	if !isNew || len(in.args) == 0 || !in.isConstructor() && !beginsWith(in.Name, "add put") {
		return
	}
	last := in.args[len(in.args)-1]
	isCapacity := last.typ == "I"
	if element := last.origin(); element.root > in.receiver.from.root && !isCapacity {
		element.viaLibrary = true
		*in.receiver.from = element
	}
}

// notePassed records in the summary that the routine calls a function parameter with a loaded value, as in change.accept(order).
func (r *reader) notePassed(in invocation) {
	callsParameter := in.receiver.isParameter() && hasAnyPrefix(in.Owner, "java/util/function/", "kotlin/jvm/functions/")
	if callsParameter && len(in.args) > 0 && in.args[0].origin().root == fromDatabase {
		r.routine.passes = in.args[0].from
	}
}
