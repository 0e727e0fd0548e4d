// Package jackson derives from class files the JSON that Jackson 2 or 3 writes for a type. What it cannot
// derive is an opaque shape with its reason. Class names are in the JVM's form, as in java/lang/String.
package jackson

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/appconfig"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// An Index holds the classes of a project, and the code that sets up its mappers.
type Index struct {
	files     fs.FS
	classes   map[string][]*project.Class // by name; several modules may have one name
	extended  map[string]bool             // the classes that have a subclass
	modules   []*project.Module
	setups    []*setup
	injecting []*project.Module // the modules that use a framework
	version3  []*project.Module // the modules that use Jackson 3
	settings  map[*project.Module][]appconfig.Setting
}

// NewIndex indexes classes, which must still have their code.
func NewIndex(files fs.FS, classes []*project.Class) *Index {
	x := &Index{files: files, classes: map[string][]*project.Class{}, extended: map[string]bool{}, settings: map[*project.Module][]appconfig.Setting{}}
	for _, c := range classes {
		x.classes[c.Name] = append(x.classes[c.Name], c)
		if len(c.Supertypes) > 0 {
			x.extended[c.Supertypes[0]] = true
		}
		if c.Module != nil && !slices.Contains(x.modules, c.Module) {
			x.modules = append(x.modules, c.Module)
		}
	}
	x.readSetups(classes)
	return x
}

// class returns the class that a name means in a module, or nil if it was not read.
func (x *Index) class(module *project.Module, name string) *project.Class {
	var found *project.Class
	for _, c := range x.classes[name] {
		switch {
		case c.Module == module:
			return c
		case found == nil, module.Sees(c.Module) && !module.Sees(found.Module):
			found = c
		}
	}
	return found
}

// isOwn reports whether a class is in a module of the project.
func (x *Index) isOwn(name string) bool {
	return slices.ContainsFunc(x.classes[name], func(c *project.Class) bool { return c.Module != nil })
}

// An ancestor is a type or one of its supertypes.
type ancestor struct {
	classfile.Type
	class     *project.Class            // nil if it was not read
	arguments map[string]classfile.Type // by the name of the type parameter
}

// ancestors returns a type, then its supertypes in the order in which their annotations count: interfaces first.
func (x *Index) ancestors(module *project.Module, t classfile.Type) (all []ancestor) {
	var visit func(t classfile.Type)
	visit = func(t classfile.Type) {
		if slices.ContainsFunc(all, func(a ancestor) bool { return a.Name == t.Name }) {
			return
		}
		a := ancestor{Type: t, class: x.class(module, t.Name), arguments: map[string]classfile.Type{}}
		all = append(all, a)
		if a.class == nil || len(a.class.Supertypes) == 0 {
			return
		}
		parameters, supertypes := a.class.Generics()
		for i, name := range parameters[:min(len(parameters), len(t.Arguments))] {
			a.arguments[name] = t.Arguments[i]
		}
		for _, super := range slices.Concat(supertypes[1:], supertypes[:1]) {
			visit(a.bind(super))
		}
	}
	visit(t)
	return all
}

// maxTypeSize bounds the names in a type argument, which grows without end in class A<T> { A<List<T>> next; }.
const maxTypeSize = 16

// bind replaces the ancestor's type variables in a type.
func (a ancestor) bind(t classfile.Type) classfile.Type {
	if argument, isBound := a.arguments[t.Variable]; isBound && size(argument) <= maxTypeSize {
		return argument
	}
	t.Arguments = slices.Clone(t.Arguments)
	for i, argument := range t.Arguments {
		t.Arguments[i] = a.bind(argument)
	}
	return t
}

func size(t classfile.Type) int {
	n := 1
	for _, argument := range t.Arguments {
		n += size(argument)
	}
	return n
}

// argument returns a type argument. That of a raw type is Object.
func argument(t classfile.Type, i int) classfile.Type {
	if i >= len(t.Arguments) {
		return classfile.Type{Name: classfile.ObjectType}
	}
	return t.Arguments[i]
}

// spell writes a type with its arguments in brackets, as a shape has it.
func spell(t classfile.Type, name func(class string) string) string {
	if t.Name == classfile.VariableType {
		return t.Variable
	}
	var arguments []string
	for _, argument := range t.Arguments {
		arguments = append(arguments, spell(argument, name))
	}
	switch {
	case arguments == nil:
		return name(t.Name)
	case t.Name == classfile.ArrayType:
		return arguments[0] + "[]"
	}
	return name(t.Name) + "[" + strings.Join(arguments, ", ") + "]"
}

func dotted(class string) string { return strings.ReplaceAll(class, "/", ".") }

// simpleName returns the name of a class without its package and its outer classes.
func simpleName(class string) string {
	return class[strings.LastIndexAny(class, "/.$")+1:]
}

// isJackson reports whether a class is part of Jackson.
func isJackson(class string) bool {
	return hasPrefix(class, "com/fasterxml/jackson/", version3Package)
}

const version3Package = "tools/jackson/"

func hasPrefix(text string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(text, prefix) })
}

// among reports whether a list of words with spaces between them has a word. A word that ends in * is a prefix.
func among(word, list string) bool {
	for listed := range strings.FieldsSeq(list) {
		if prefix, isPrefix := strings.CutSuffix(listed, "*"); listed == word || isPrefix && strings.HasPrefix(word, prefix) {
			return true
		}
	}
	return false
}
