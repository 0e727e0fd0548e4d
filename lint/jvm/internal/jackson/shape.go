package jackson

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// maxShapes bounds the types of one payload.
const maxShapes = 2000

// Shapes returns the JSON that a mapper writes for a value whose class is exactly the given one: a name
// such as shop/Order, or a signature such as Lshop/Page<Lshop/Order;>;. The value's own shape is the first.
func (x *Index) Shapes(module *project.Module, m Mapper, typ string) []codefacts.Shape {
	t := classfile.Type{Name: typ}
	if strings.HasSuffix(typ, ";") || strings.HasPrefix(typ, "[") {
		t = classfile.ParseType(typ)
	}
	s := shaper{Index: x, module: module, mapper: m, root: t, indexes: map[string]int{}}
	s.shape(t, "")
	return s.shapes
}

// A shaper builds the table of shapes of one payload.
type shaper struct {
	*Index
	module  *project.Module
	mapper  Mapper
	root    classfile.Type
	shapes  []codefacts.Shape
	indexes map[string]int // in shapes, by type and format
}

func opaque(reason string) codefacts.Shape { return codefacts.Shape{Unknown: reason} }

func (s *shaper) add(shape codefacts.Shape) (index int) {
	s.shapes = append(s.shapes, shape)
	return len(s.shapes) - 1
}

func (s *shaper) addNamed(t classfile.Type, shape codefacts.Shape) (index int) {
	return s.add(named(t, shape))
}

func named(t classfile.Type, shape codefacts.Shape) codefacts.Shape {
	shape.Type, shape.Name = spell(t, dotted), spell(t, simpleName)
	return shape
}

// shape returns the index of a type's shape.
func (s *shaper) shape(t classfile.Type, f format) int {
	key := spell(t, dotted) + " " + string(f)
	if index, isKnown := s.indexes[key]; isKnown {
		return index
	}
	index := s.addNamed(t, opaque("it contains itself")) // reserved first, because a type may refer to itself
	s.indexes[key] = index
	shape := s.derive(t, f)
	s.shapes[index] = named(t, shape)
	return index
}

func (s *shaper) derive(t classfile.Type, f format) codefacts.Shape {
	ancestors := s.ancestors(s.module, t)
	isCustom := func(a ancestor) bool { return slices.Contains(s.mapper.custom, a.Name) }
	switch {
	case s.mapper.Unknown != "":
		return opaque(s.mapper.Unknown)
	case len(s.shapes) > maxShapes:
		return opaque("the payload has too many types")
	case slices.ContainsFunc(ancestors, isCustom):
		return opaque("the mapper has a custom serializer or a mix-in for it")
	case t.Name == classfile.ObjectType, t.Name == classfile.VariableType:
		return opaque("the class of the value is known only at run time")
	}
	if shape, isKnown := s.libraryShape(t, f); isKnown {
		return shape
	}
	for _, a := range ancestors {
		if a.class == nil && (a.Name == t.Name || !among(a.Name, plainSupertypes)) {
			return opaque(unread(a.Name))
		}
	}
	return s.classShape(&collector{shaper: s, ancestors: ancestors, annotations: s.classAnnotations(ancestors)}, f)
}

// plainSupertypes lists the supertypes that add nothing to the JSON of a class.
const plainSupertypes = "java/lang/Object java/lang/Record java/lang/Enum java/lang/Comparable java/lang/Cloneable java/io/Serializable"

func unread(class string) string {
	if hasPrefix(class, "java/", "kotlin/") || isJackson(class) {
		return "the JSON of " + dotted(class) + " is not derived"
	}
	return "the class " + dotted(class) + " was not read; if it is in a library, add the jar to lint.jvm.jars"
}

// classShape returns the shape of a class that was read, with all its supertypes.
func (s *shaper) classShape(c *collector, f format) codefacts.Shape {
	class := c.ancestors[0].class
	if refusal := c.annotations.refusal(onClass); refusal != "" {
		return opaque(refusal)
	}
	if c.annotations.writesToString() {
		return codefacts.Shape{Writes: codefacts.String}
	}
	properties := c.properties()
	for _, p := range properties {
		if p.annotations.has("JsonValue") {
			return s.shapes[s.valueShape(p)]
		}
	}
	f = cmp.Or(f, formatOf(c.annotations))
	isRoot := class.Name == s.root.Name
	switch {
	case class.Flags.Has(classfile.Enum):
		return enumShape(f)
	case class.Flags.Has(classfile.Interface | classfile.Abstract), s.extended[class.Name] && !isRoot:
		return opaque("the value may be of a subtype")
	case f != "":
		return opaque("@JsonFormat changes its form")
	}
	fields := c.fields(properties)
	if c.unknown != "" {
		return opaque(c.unknown)
	}
	return codefacts.Shape{Writes: codefacts.Struct, Fields: fields}
}

// naming returns the strategy for a class with some annotations, and whether it is one of Jackson's.
func (s *shaper) naming(class annotations) (Naming, bool) {
	if a, isDeclared := class.find("JsonNaming"); isDeclared {
		return ParseNaming(cmp.Or(a.Value("value"), "LOWER_CAMEL_CASE"))
	}
	return s.mapper.Naming, true
}

// fields returns the members of the object that a class is written as. They count only while c.unknown is empty.
func (c *collector) fields(properties []property) (fields []codefacts.Field) {
	naming, isKnown := c.naming(c.annotations)
	if !isKnown {
		c.unknown = "@JsonNaming sets a custom strategy"
	}
	fields = c.typeID()
	for _, p := range properties {
		name := cmp.Or(p.explicitName, naming.Apply(p.name))
		isTaken := slices.ContainsFunc(fields, func(f codefacts.Field) bool { return f.Name == name })
		hasIgnoredType := c.classAnnotations(c.Index.ancestors(c.module, p.typ)).has("JsonIgnoreType")
		if isTaken || hasIgnoredType || c.omits(name) {
			continue
		}
		switch {
		case p.annotations.has("JsonAnyGetter"):
			c.unknown = "@JsonAnyGetter adds names at run time"
		case p.annotations.has("JsonUnwrapped"):
			fields = append(fields, c.unwrap(p)...)
		default:
			fields = append(fields, c.field(p, name))
		}
	}
	return fields
}

// annotationTrue is how a class file holds true in an annotation.
const annotationTrue = "1"

// omits reports whether an annotation of the class leaves out a name.
func (c *collector) omits(name string) bool {
	ignored, _ := c.annotations.find("JsonIgnoreProperties")
	included, isLimited := c.annotations.find("JsonIncludeProperties")
	isIgnored := slices.Contains(ignored.Values["value"], name) && ignored.Value("allowGetters") != annotationTrue
	return isIgnored || isLimited && !slices.Contains(included.Values["value"], name)
}

func (c *collector) field(p property, name string) codefacts.Field {
	f := codefacts.Field{Name: name, Go: p.name, Key: p.owner.Name + " " + p.name, Shape: c.valueShape(p)}
	if p.owner.Source != nil {
		f.Position.File = p.owner.Source.File
	}
	inclusion := c.inclusion(p)
	if mayWriteNull := among(inclusion, "ALWAYS CUSTOM "+varies); mayWriteNull && p.mayBeNull() {
		f.Shape = c.addNamed(p.typ, codefacts.Shape{Writes: codefacts.Pointer, Nullable: true, Elem: f.Shape})
	}
	omitsNull := inclusion != "ALWAYS" && p.mayBeNull()
	omitsEmptyOptional := inclusion == "NON_ABSENT" && c.shapes[f.Shape].Nullable
	omitsOtherValues := !among(inclusion, "ALWAYS NON_NULL NON_ABSENT")
	f.Optional = omitsNull || omitsEmptyOptional || omitsOtherValues
	return f
}

// inclusion returns the constant of JsonInclude.Include for a property: its own, its class's, or the mapper's.
func (c *collector) inclusion(p property) string {
	for _, declared := range []string{inclusionOf(p.annotations), inclusionOf(c.annotations), c.mapper.settings[inclusionSetting]} {
		if declared != "" && declared != "USE_DEFAULTS" {
			return declared
		}
	}
	return "ALWAYS"
}

func (p property) mayBeNull() bool { return !p.neverNull && !among(p.typ.Name, primitives) }

func inclusionOf(all annotations) string {
	if a, isDeclared := all.find("JsonInclude"); isDeclared {
		return cmp.Or(a.Value("value"), "ALWAYS")
	}
	return ""
}

// valueShape returns the index of the shape of a property's value, unless the value is null.
func (s *shaper) valueShape(p property) int {
	refusal := p.annotations.refusal(onMember)
	switch {
	case refusal != "":
		return s.addNamed(p.typ, opaque(refusal))
	case p.annotations.value("JsonIgnoreProperties", "value") != "":
		return s.addNamed(p.typ, opaque("@JsonIgnoreProperties on a property is not understood"))
	case p.annotations.writesToString():
		return s.addNamed(p.typ, codefacts.Shape{Writes: codefacts.String})
	}
	return s.shape(p.typ, formatOf(p.annotations))
}

// unwrap returns the members that @JsonUnwrapped moves into the enclosing object.
func (c *collector) unwrap(p property) (fields []codefacts.Field) {
	inner := c.shapes[c.valueShape(p)]
	if inner.Writes != codefacts.Struct {
		c.unknown = "the names that @JsonUnwrapped takes from " + p.name + " are not known"
	}
	for _, f := range inner.Fields {
		f.Name = p.annotations.value("JsonUnwrapped", "prefix") + f.Name + p.annotations.value("JsonUnwrapped", "suffix")
		f.Optional = f.Optional || p.mayBeNull()
		fields = append(fields, f)
	}
	return fields
}

// typeID returns the member that @JsonTypeInfo adds, if it adds one.
func (c *collector) typeID() []codefacts.Field {
	info, _ := c.annotations.find("JsonTypeInfo")
	use, include := info.Value("use"), cmp.Or(info.Value("include"), "PROPERTY")
	if use == "" || among(use, "NONE DEDUCTION") || include == "EXISTING_PROPERTY" {
		return nil
	}
	name := cmp.Or(info.Value("property"), map[string]string{"NAME": "@type", "SIMPLE_NAME": "@type", "CLASS": "@class", "MINIMAL_CLASS": "@c"}[use])
	switch {
	case include != "PROPERTY" || name == "":
		c.unknown = "this form of @JsonTypeInfo is not understood"
	case isArgument(c.ancestors[0].Name, c.root):
		c.unknown = "@JsonTypeInfo may not apply to a type argument, which is erased at run time"
	}
	return []codefacts.Field{{Name: name, Go: "@JsonTypeInfo", Shape: c.shape(classfile.Type{Name: "java/lang/String"}, "")}}
}

// isArgument reports whether a class is among the arguments of a type, at any depth.
func isArgument(class string, t classfile.Type) bool {
	return slices.ContainsFunc(t.Arguments, func(a classfile.Type) bool { return a.Name == class || isArgument(class, a) })
}
