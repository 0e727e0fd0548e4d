package message

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
)

// This file finds the classes in a body that is a collection, an array or a map.

// The values of Content.Container.
const (
	inList = "Ljava/util/List<%s>;"
	inMap  = "Ljava/util/Map<Ljava/lang/String;%s>;"
)

func isContainer(class string) bool {
	return class == classfile.ArrayType || strings.HasPrefix(class, "java/") && flow.Mentions(path.Base(class), "iterable collection list set stream map")
}

func isMap(class string) bool { return strings.HasSuffix(class, "Map") }

// elements returns the classes in a container, by its declared type or by the calls that fill it. It returns nil if they are not known.
func (q *query) elements(r ref) (found []Content) {
	element, container := q.genericType(r), "%s"
	for isContainer(element.Name) && len(element.Arguments) > 0 {
		level := inList
		if isMap(element.Name) {
			level = inMap
		}
		element, container = element.Arguments[len(element.Arguments)-1], fmt.Sprintf(container, level)
	}
	if declared := q.Class(element.Name, q.module); declared != nil {
		for _, class := range q.Instances(declared, q.module) {
			found = append(found, Content{Class: class, Container: container, IsGuessed: class != declared})
		}
		return found
	}
	for _, value := range r.toEach(fillers(r.node)) {
		found = firstKnown(found, q.contents(value, asInput))
	}
	for i, c := range found {
		if isEncoded := c.ByMapper || c.Library != ""; !isEncoded { // JSON is a message of its own, as in a batch or in bytes
			found[i].Container = cmp.Or(c.Container, inList)
		}
	}
	return found
}

// genericType returns the declared type of a parameter, a field or the result of one of the project's methods, or else zero.
func (q *query) genericType(r ref) classfile.Type {
	switch r.Op {
	case classfile.Load:
		_, list, _ := strings.Cut(cmp.Or(r.frame.Signature, r.frame.Descriptor), "(")
		list, _, _ = strings.Cut(list, ")")
		types := classfile.ParseType("LParameters<" + list + ">;").Arguments
		if i := len(types) - len(r.frame.parameters) + r.Local; i >= 0 {
			return types[i]
		}
	case classfile.GetField:
		if f := q.field(q.Class(r.Member.Owner, q.module), r.Member.Name); f != nil {
			return classfile.ParseType(cmp.Or(f.Signature, f.Descriptor))
		}
	}
	if targets := q.targets(r.node, q.module); targets != nil {
		signature, _, _ := strings.Cut(cmp.Or(targets[0].Signature, targets[0].Descriptor), "^")
		return classfile.ParseType(signature)
	}
	return classfile.Type{}
}

// fillers returns the values that a library puts into a list or a stream, or the containers from which it takes them.
func fillers(list *node) (values []*node) {
	for _, use := range list.uses {
		if slices.Contains([]string{"add", "addAll", "<init>"}, use.Member.Name) {
			values = append(values, use.operands[1:]...)
		}
	}
	isLibrary := strings.HasPrefix(list.Member.Owner, "java/") || strings.HasPrefix(list.Member.Owner, "kotlin/")
	isDerived := list.isCall() && isLibrary && len(list.operands) > 0 && list.typ != classfile.ArrayType
	switch {
	case !isDerived || isMap(list.typ) || isMap(list.Member.Owner):
		return values
	case flow.Mentions(list.Member.Name, "map"): // only the function tells the new elements
		return append(values, list.operands[len(list.operands)-1])
	}
	return append(values, list.operands[0].spread()...)
}
