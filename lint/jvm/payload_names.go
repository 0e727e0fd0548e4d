package jvm

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/jvm/internal/jackson"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file reads from the text of a class which names Jackson writes.

// A property is a field together with its getter.
type property struct {
	name, json string
	line       int
	typ        []string
	isWritten  bool
	isIgnored  bool
}

type properties []property

// propertiesOf returns the properties of a class, which its supertypes follow in the list.
func propertiesOf(lineage []*project.Declaration, naming jackson.Naming) (all properties) {
	var ignored []string
	for _, class := range slices.Backward(lineage) {
		for _, word := range class.Annotations["JsonNaming"] {
			if declared, isStrategy := jackson.ParseNaming(word); isStrategy {
				naming = declared
			}
		}
		ignored = append(ignored, class.Annotations["JsonIgnoreProperties"]...)
		for _, m := range class.Members {
			if !m.Has("static") {
				all = all.with(class, m)
			}
		}
	}
	for i, p := range all {
		p.json = cmp.Or(p.json, naming.Apply(p.name))
		isListed := slices.Contains(ignored, `"`+p.json+`"`) && !slices.Contains(ignored, "allowGetters")
		p.isWritten = p.isWritten && !p.isIgnored && !isListed
		all[i] = p
	}
	return all
}

// with adds a member to its property.
func (all properties) with(class *project.Declaration, m project.Member) properties {
	name, isVisible := implicitName(class, m)
	isAnnotated := m.Has("JsonProperty", "JsonGetter")
	if m.IsMethod && !isVisible && !isAnnotated && !m.Has("JsonIgnore") {
		return all
	}
	i := slices.IndexFunc(all, func(p property) bool { return p.name == name })
	if i < 0 {
		i, all = len(all), append(all, property{name: name})
	}
	p := &all[i]
	if p.line == 0 || !m.IsMethod {
		p.line, p.typ = m.Line, m.Type
	}
	arguments := slices.Concat(m.Annotations["JsonProperty"], m.Annotations["JsonGetter"])
	p.json = cmp.Or(explicitName(arguments), p.json)
	p.isWritten = p.isWritten || isVisible || isAnnotated
	isIgnored := m.Has("JsonIgnore") && !slices.Contains(m.Annotations["JsonIgnore"], "false")
	p.isIgnored = p.isIgnored || isIgnored || slices.Contains(arguments, "WRITE_ONLY")
	return all
}

// implicitName returns the name of a member's property, and whether Jackson finds the member without an annotation.
func implicitName(class *project.Declaration, m project.Member) (name string, isVisible bool) {
	if m.IsMethod {
		name, isGetter := jackson.GetterName(m.Name)
		isPublic := m.Has("public") || slices.Contains(m.Type, "default")
		if !isGetter || slices.Contains(m.Type, "void") {
			return m.Name, false
		}
		return name, isPublic
	}
	hasLombokGetter := (class.Has("Data", "Getter", "Value") || m.Has("Getter")) && !slices.Contains(m.Annotations["Getter"], "NONE")
	if hasLombokGetter && !class.IsKotlin {
		if name, isGetter := jackson.GetterName(m.Name); isGetter && slices.Contains(m.Type, "boolean") { // isPaid keeps its name as a getter
			return name, true
		}
		first, size := utf8.DecodeRuneInString(m.Name)
		name, _ = jackson.GetterName("get" + strings.ToUpper(string(first)) + m.Name[size:])
		return name, true
	}
	isDetected := m.Has("public") || slices.Contains(class.Annotations["JsonAutoDetect"], "ANY")
	return m.Name, isDetected && !m.Has("transient")
}

// explicitName returns the name among the arguments of @JsonProperty, or "". A constant gives a name that no class file has.
func explicitName(arguments []string) string {
	if i := slices.Index(arguments, "value"); i >= 0 {
		arguments = arguments[i+1:]
	}
	otherElements := []string{"required", "access", "index", "defaultValue", "namespace", "isRequired"}
	if len(arguments) == 0 || slices.Contains(otherElements, arguments[0]) {
		return ""
	}
	if name, isLiteral := strings.CutPrefix(arguments[0], `"`); isLiteral {
		return strings.TrimSuffix(name, `"`)
	}
	return constantMark + strings.Join(arguments, ".")
}

const constantMark = "\x00"

// named returns the property that is written under a name.
func (all properties) named(json string) (property, bool) {
	for _, p := range all {
		if p.isWritten && p.json == json {
			return p, true
		}
	}
	return property{}, false
}

// agreeWith reports whether the class file confirms, for each property, whether it is written.
func (all properties) agreeWith(s codefacts.Shape) bool {
	isWrong := func(p property) bool { return p.isWritten != hasField(s.Fields, p.json) }
	return s.Writes == codefacts.Struct && !slices.ContainsFunc(all, isWrong)
}

// keepAll reports whether each former property remains as it was.
func (all properties) keepAll(former properties) bool {
	return !slices.ContainsFunc(former, func(old property) bool {
		return !slices.ContainsFunc(all, func(p property) bool { return p.json == old.json && p.isWritten == old.isWritten })
	})
}

// reshapingAnnotations change the names of a class in ways that its text does not show.
const reshapingAnnotations = `JsonSerialize JsonUnwrapped JsonValue JsonAnyGetter JsonTypeInfo JsonIncludeProperties
	JsonView JsonFilter JsonBackReference JsonIdentityInfo SerializedName SerialName`

// reshapes reports whether a change has touched such an annotation on a class, or on a member that the class had.
func reshapes(before, now *project.Declaration) bool {
	differ := func(a, b project.Header) bool {
		return slices.ContainsFunc(strings.Fields(reshapingAnnotations), func(name string) bool {
			return a.Has(name) != b.Has(name) || !slices.Equal(a.Annotations[name], b.Annotations[name])
		})
	}
	return differ(before.Header, now.Header) || slices.ContainsFunc(before.Members, func(old project.Member) bool {
		i := slices.IndexFunc(now.Members, func(m project.Member) bool { return m.Name == old.Name && m.IsMethod == old.IsMethod })
		return i >= 0 && differ(old.Header, now.Members[i].Header)
	})
}
