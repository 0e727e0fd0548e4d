package flow

import (
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file answers the questions of other packages about the classes of a program.

// Class returns the class that a name means in a module, or nil.
func (p *Program) Class(name string, from *project.Module) *project.Class { return p.class(name, from) }

// Lineage returns a class and those of its supertypes that were read.
func (p *Program) Lineage(class *project.Class) (all []*project.Class) {
	for _, a := range p.lineage(class) {
		if a.class != nil {
			all = append(all, a.class)
		}
	}
	return all
}

// Instances returns the concrete classes that a value of a type may have in a module.
func (p *Program) Instances(class *project.Class, from *project.Module) []*project.Class {
	return slices.DeleteFunc(p.receivers(class, from), func(c *project.Class) bool { return c.Flags.Has(classfile.Abstract) })
}

// Body returns the method with code that an instance of a class runs for a call, and its class, or nil.
func (p *Program) Body(class *project.Class, called classfile.Member) (*classfile.Method, *project.Class) {
	if m := p.resolve(class, signature{called.Name, called.Descriptor}); m.hasBody() {
		return m.Method, m.class
	}
	return nil, nil
}

// Effect returns what the catalogue or a framework makes of a call, or "".
func (p *Program) Effect(called classfile.Member, from *project.Module) frameworks.Effect {
	declared := p.resolve(p.class(called.Owner, from), signature{called.Name, called.Descriptor})
	return (&reader{Program: p, module: from}).frameworkEffect(called.Owner, called.Name, declared)
}

// Annotation returns the annotation with a role in a list.
func (p *Program) Annotation(list []classfile.Annotation, role frameworks.Role, from *project.Module) (classfile.Annotation, bool) {
	return p.annotation(list, role, from)
}

// Mentions reports whether any word of a camel-case name is in a list of words, such as "topic queue".
func Mentions(name, list string) bool { return mentions(name, list) }
