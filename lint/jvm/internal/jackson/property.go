package jackson

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// A role is what a member does for its property. The annotations of a lower role count first.
type role int

const (
	getter role = iota
	field
	parameter
	setter
)

// A member is a field, a method or a constructor's parameter that belongs to a property.
type member struct {
	role        role
	name        string // of the property, before annotations and the naming strategy
	owner       *project.Class
	typ         classfile.Type
	neverNull   bool
	visible     bool // Jackson may read the value from the member
	annotations annotations
}

// A property is a member from which Jackson reads a value, with the annotations of all members of that name.
type property struct {
	member
	explicitName string
}

// revealing lists the annotations that make a member visible, whatever its name and its access.
const revealing = "JsonProperty JsonGetter JsonSerialize JsonView JsonFormat JsonTypeInfo JsonRawValue JsonUnwrapped JsonManagedReference JsonValue JsonAnyGetter"

// A collector finds the properties of one class.
type collector struct {
	*shaper
	ancestors   []ancestor
	annotations annotations // of the class
	members     []member
	unknown     string // why the properties are not known
}

// properties returns the properties that Jackson writes, in the order of their fields.
func (c *collector) properties() (all []property) {
	for _, a := range slices.Backward(c.ancestors) {
		c.addFields(a)
	}
	c.addMethods()
	c.addParameters(c.ancestors[0].class)
	byName := map[string][]member{}
	var names []string
	for _, m := range c.members {
		if byName[m.name] == nil {
			names = append(names, m.name)
		}
		byName[m.name] = append(byName[m.name], m)
	}
	for _, name := range names {
		if p, isWritten := c.link(byName[name]); isWritten {
			all = append(all, p)
		}
	}
	return all
}

// link joins the members of one name. @JsonIgnore on one member removes all, unless another is named explicitly.
func (c *collector) link(members []member) (p property, isWritten bool) {
	isIgnored := func(m member) bool { return m.annotations.has("JsonIgnore") }
	isExplicit := func(m member) bool { return m.annotations.has(revealing) || m.annotations.explicitName() != "" }
	if slices.ContainsFunc(members, isIgnored) && !slices.ContainsFunc(members, isExplicit) {
		return p, false
	}
	members = slices.DeleteFunc(members, isIgnored)
	slices.SortStableFunc(members, func(a, b member) int { return cmp.Compare(a.role, b.role) })
	source := slices.IndexFunc(members, func(m member) bool { return m.visible })
	if source < 0 {
		return p, false
	}
	p.member = members[source]
	p.annotations = nil
	for _, m := range members {
		p.annotations = append(p.annotations, m.annotations...)
		p.neverNull = p.neverNull || m.neverNull && m.role == field
		name := m.annotations.explicitName()
		p.explicitName = cmp.Or(p.explicitName, name)
		if m.visible && name != "" && name != p.explicitName {
			c.unknown = "the property " + p.name + " has two names"
		}
	}
	isWriteOnly := p.annotations.value("JsonProperty", "access") == "WRITE_ONLY"
	return p, !isWriteOnly && !p.annotations.has("JsonBackReference")
}

func (c *collector) addFields(a ancestor) {
	if a.class == nil {
		return
	}
	for _, f := range a.class.Fields {
		m := member{role: field, name: f.Name, owner: a.class, neverNull: isNeverNull(f.Annotations)}
		m.annotations = c.jacksonAnnotations(f.Annotations)
		isRevealed := m.annotations.has(revealing)
		if f.Flags.Has(classfile.Static|classfile.Synthetic) || f.Flags.Has(classfile.Transient) && m.annotations == nil {
			continue
		}
		m.typ = a.bind(classfile.ParseType(cmp.Or(f.Signature, f.Descriptor)))
		m.visible = isRevealed || c.sees(fieldVisibility, f.Flags) && !f.Flags.Has(classfile.Transient)
		isHidden := func(inherited member) bool { return inherited.name == f.Name }
		c.members = append(slices.DeleteFunc(c.members, isHidden), m)
	}
}

// addMethods adds the getters and the setters. A method has the annotations of those that it overrides.
func (c *collector) addMethods() {
	type declaration struct {
		*classfile.Method
		in ancestor
	}
	var keys []string
	declarations := map[string][]declaration{}
	for _, a := range c.ancestors {
		if a.class == nil {
			continue
		}
		for _, m := range a.class.Methods {
			if m.Flags.Has(classfile.Static|classfile.Synthetic|classfile.Bridge) || m.Name == "<init>" {
				continue
			}
			key, _, _ := strings.Cut(m.Name+m.Descriptor, ")")
			if declarations[key] == nil {
				keys = append(keys, key)
			}
			declarations[key] = append(declarations[key], declaration{m, a})
		}
	}
	for _, key := range keys {
		first := declarations[key][0]
		m := member{owner: first.in.class, neverNull: isNeverNull(first.Annotations)}
		for _, d := range declarations[key] {
			m.annotations = append(m.annotations, c.jacksonAnnotations(d.Annotations)...)
		}
		signature, _, _ := strings.Cut(cmp.Or(first.Signature, first.Descriptor), "^") // without the exceptions
		m.typ = first.in.bind(classfile.ParseType(signature))
		c.addMethod(m, first.Method)
	}
}

func (c *collector) addMethod(m member, method *classfile.Method) {
	parameters, result := classfile.Types(method.Descriptor)
	if stem, isSetter := cutPrefix(method.Name, "set"); isSetter && len(parameters) == 1 {
		m.role, m.name, m.neverNull = setter, c.propertyName(stem), false
		c.members = append(c.members, m)
	}
	if len(parameters) > 0 || result == "V" {
		return
	}
	name, visibility := c.getterName(m.owner, method.Name, result)
	m.name = cmp.Or(name, method.Name)
	m.visible = m.annotations.has(revealing) || name != "" && c.sees(visibility, method.Flags)
	if name != "" || m.annotations != nil {
		c.members = append(c.members, m)
	}
}

// getterName returns the property that a method without parameters reads, or "", and the setting for its visibility.
func (c *collector) getterName(owner *project.Class, method, result string) (name, visibility string) {
	if c.isComponent(method) {
		return method, getterVisibility
	}
	if mayDiffer := strings.HasPrefix(method, "is") || strings.Contains(method, "-"); mayDiffer && c.usesKotlinModule(owner) {
		method, _, _ = strings.Cut(method, "-") // the getter of a value class has a hash in its name
		if strings.HasPrefix(method, "is") {
			return method, getterVisibility
		}
	}
	if stem, ok := cutPrefix(method, "get"); ok && c.isStem(stem) {
		return c.propertyName(stem), getterVisibility
	}
	if stem, ok := cutPrefix(method, "is"); ok && c.isStem(stem) && among(result, "Z java/lang/Boolean") {
		return c.propertyName(stem), isGetterVisibility
	}
	return "", ""
}

// isStem reports whether a text after get or is names a property. Jackson 3 sees no getter in issue().
func (c *collector) isStem(stem string) bool {
	return !c.mapper.isVersion3() || unicode.IsUpper([]rune(stem)[0])
}

// propertyName returns the property for what follows get, is or set. Jackson 3 keeps two leading capitals,
// unless a field shows that the first is small.
func (c *collector) propertyName(stem string) string {
	if !c.mapper.isVersion3() {
		return lowerCapitals(stem)
	}
	name := changeFirst(stem, unicode.ToLower)
	hasTwoCapitals := name != lowerCapitals(stem)
	if !c.hasField(name) && (hasTwoCapitals || c.hasField(stem)) {
		return stem
	}
	return name
}

func (c *collector) hasField(name string) bool {
	return slices.ContainsFunc(c.members, func(m member) bool { return m.role == field && m.name == name })
}

// isComponent reports whether the class is a record with a component of some name.
func (c *collector) isComponent(name string) bool {
	return slices.Contains(c.ancestors[0].class.Supertypes, "java/lang/Record") && c.hasField(name)
}

// usesKotlinModule reports whether Jackson's Kotlin module names the properties of a class.
func (c *collector) usesKotlinModule(class *project.Class) bool {
	isKotlin := slices.ContainsFunc(class.Annotations, func(a classfile.Annotation) bool { return a.Type == "kotlin/Metadata" })
	return isKotlin && c.isOn(kotlinModule)
}

// isOn reports whether the mapper has a module on which the names of this class depend.
func (c *collector) isOn(module string) bool {
	if c.mapper.settings[module] == varies {
		c.unknown = "only some of the application's mappers have the " + module
	}
	return c.mapper.settings[module] == on
}

// addParameters adds the annotated parameters of constructors and of factory methods. A parameter
// whose name Jackson cannot see belongs to the property that its annotation names.
func (c *collector) addParameters(class *project.Class) {
	for _, method := range class.Methods {
		isCreator := method.Name == "<init>" || annotations(method.Annotations).has("JsonCreator")
		if !isCreator || method.Flags.Has(classfile.Synthetic) {
			continue
		}
		for i, declared := range method.Parameters {
			m := member{role: parameter, annotations: c.jacksonAnnotations(declared)}
			m.name = m.annotations.explicitName()
			switch {
			case m.annotations == nil:
				continue
			case i < len(method.LocalNames) && c.usesKotlinModule(class):
				m.name = method.LocalNames[i]
			case i < len(method.ParameterNames) && method.ParameterNames[i] != m.name:
				if c.isComponent(method.ParameterNames[i]) || c.isOn(parameterNames) {
					m.name = method.ParameterNames[i]
				}
			}
			c.members = append(c.members, m)
		}
	}
}

// sees reports whether Jackson detects a member without an annotation.
func (c *collector) sees(visibility string, flags classfile.Flags) bool {
	level := c.annotations.value("JsonAutoDetect", visibility)
	if level == "" || level == "DEFAULT" {
		level = c.mapper.settings[visibility]
	}
	switch level {
	case "ANY":
		return true
	case "NON_PRIVATE":
		return !flags.Has(classfile.Private)
	case "PROTECTED_AND_PUBLIC":
		return flags.Has(classfile.Public | classfile.Protected)
	case "NONE":
		return false
	case varies:
		c.unknown = "the application's mappers differ in the members that they detect"
	}
	return flags.Has(classfile.Public)
}
