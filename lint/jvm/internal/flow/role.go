package flow

import (
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file finds the catalogued roles of classes and methods, through annotations and supertypes.

// maxMetaAnnotations bounds how deep annotations of annotations are followed.
const maxMetaAnnotations = 2

// annotation returns the annotation with a role, which may be on another annotation.
func (h *hierarchy) annotation(list []classfile.Annotation, role frameworks.Role, from *project.Module) (classfile.Annotation, bool) {
	for range maxMetaAnnotations + 1 {
		var meta []classfile.Annotation
		for _, a := range list {
			if h.catalog.Has(a.Type, role) {
				return a, true
			}
			if class := h.class(a.Type, from); class != nil && len(meta) < maxAncestors {
				meta = append(meta, class.Annotations...)
			}
		}
		list = meta
	}
	return classfile.Annotation{}, false
}

// classAnnotation returns the annotation with a role that a type has or inherits.
func (h *hierarchy) classAnnotation(name string, role frameworks.Role, from *project.Module) (classfile.Annotation, bool) {
	for _, a := range h.ancestors(name, from) {
		if a.class == nil {
			continue
		}
		if found, ok := h.annotation(a.class.Annotations, role, from); ok {
			return found, true
		}
	}
	return classfile.Annotation{}, false
}

// methodAnnotation returns the annotation with a role that a method has, or one that it overrides.
func (h *hierarchy) methodAnnotation(m method, role frameworks.Role) (classfile.Annotation, bool) {
	if m.Method == nil {
		return classfile.Annotation{}, false
	}
	for _, a := range h.lineage(m.class) {
		if overridden := h.declared(a.class, signature{m.Name, m.Descriptor}); overridden != nil {
			if found, ok := h.annotation(overridden.Annotations, role, m.class.Module); ok {
				return found, true
			}
		}
	}
	return classfile.Annotation{}, false
}

func (h *hierarchy) methodHas(m method, role frameworks.Role) bool {
	_, ok := h.methodAnnotation(m, role)
	return ok
}

// typeHas reports whether a type has a role, by a supertype or by an annotation.
func (h *hierarchy) typeHas(name string, role frameworks.Role, from *project.Module) bool {
	_, annotated := h.classAnnotation(name, role, from)
	return annotated || slices.ContainsFunc(h.ancestors(name, from), func(a ancestor) bool { return h.catalog.Has(a.name, role) })
}
