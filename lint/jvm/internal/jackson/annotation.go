package jackson

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
)

// The annotations that change nothing in the JSON that a mapper writes without a view.
const harmless = `JsonAlias JsonAnySetter JsonClassDescription JsonCreator JsonDeserialize JsonEnumDefaultValue JsonKey
	JsonManagedReference JsonMerge JsonPOJOBuilder JsonPropertyDescription JsonPropertyOrder JsonRootName JsonSubTypes
	JsonTypeName JsonView JacksonInject JacksonAnnotation JacksonAnnotationsInside`

// The other annotations that are understood, on a class and on a member.
const (
	onClass  = "JsonAutoDetect JsonFormat JsonIgnoreProperties JsonIgnoreType JsonInclude JsonIncludeProperties JsonNaming JsonSerialize JsonTypeInfo"
	onMember = "JsonBackReference JsonFormat JsonGetter JsonIgnore JsonIgnoreProperties JsonInclude JsonProperty JsonSerialize JsonSetter JsonUnwrapped JsonValue"
)

// annotations holds Jackson's annotations of a class or a member. The first of a name counts.
type annotations []classfile.Annotation

func (all annotations) find(name string) (classfile.Annotation, bool) {
	for _, a := range all {
		if simpleName(a.Type) == name {
			return a, true
		}
	}
	return classfile.Annotation{}, false
}

// has reports whether one of the listed annotations is there, and is not turned off as in @JsonIgnore(false).
func (all annotations) has(list string) bool {
	return slices.ContainsFunc(all, func(a classfile.Annotation) bool {
		first, _ := all.find(simpleName(a.Type))
		isSwitch := among(simpleName(a.Type), "JsonIgnore JsonIgnoreType JsonValue JsonUnwrapped")
		return among(simpleName(a.Type), list) && !(isSwitch && first.Value("value", "enabled") == "0")
	})
}

// value returns an element of an annotation, or "".
func (all annotations) value(name, element string) string {
	a, _ := all.find(name)
	return a.Value(element)
}

// explicitName returns the name that an annotation gives to a property, or "".
func (all annotations) explicitName() string {
	for _, name := range []string{"JsonGetter", "JsonSetter", "JsonProperty"} {
		if value := all.value(name, "value"); value != "" {
			return value
		}
	}
	return ""
}

// refusal tells why the annotations leave the JSON unknown, or is "". The list names those that are understood.
func (all annotations) refusal(understood string) string {
	for _, a := range all {
		name := simpleName(a.Type)
		switch {
		case !among(name, understood) && !among(name, harmless):
			return "@" + name + " is not understood"
		case name == "JsonSerialize" && len(a.Values) > 0 && !all.writesToString():
			return "@JsonSerialize sets a custom serializer"
		}
	}
	return ""
}

func (all annotations) writesToString() bool {
	serializer := all.value("JsonSerialize", "using")
	return isJackson(serializer) && simpleName(serializer) == "ToStringSerializer"
}

// jacksonAnnotations selects Jackson's annotations, also those inside an annotation of the project.
func (s *shaper) jacksonAnnotations(declared []classfile.Annotation) (all annotations) {
	seen := map[string]bool{}
	for work := slices.Clone(declared); len(work) > 0; work = work[1:] {
		a := work[0]
		isForVersion3 := strings.HasPrefix(a.Type, version3Package)
		if strings.Contains(a.Type, "jackson/databind/") && isForVersion3 != s.mapper.isVersion3() {
			continue // the two versions share only the package com.fasterxml.jackson.annotation
		}
		if isJackson(a.Type) {
			all = append(all, a)
		} else if bundle := s.class(s.module, a.Type); bundle != nil && !seen[a.Type] {
			seen[a.Type] = true
			if annotations(bundle.Annotations).has("JacksonAnnotationsInside") {
				work = append(work, bundle.Annotations...)
			}
		}
	}
	return all
}

// classAnnotations returns the annotations of a class, with those that it inherits.
func (s *shaper) classAnnotations(ancestors []ancestor) (all annotations) {
	for _, a := range ancestors {
		if a.class != nil {
			all = append(all, s.jacksonAnnotations(a.class.Annotations)...)
		}
	}
	return all
}

// isNeverNull reports whether the compiler of Kotlin, or an annotation, rules out null.
func isNeverNull(declared []classfile.Annotation) bool {
	return slices.ContainsFunc(declared, func(a classfile.Annotation) bool {
		return a.Type == "org/jetbrains/annotations/NotNull" || among(simpleName(a.Type), "NonNull Nonnull")
	})
}
