package jackson

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// A setup is what one method, or the declaration of a class, does to a mapper.
type setup struct {
	class   *project.Class
	changes Mapper

	origin      origin
	serializers []string // the serializers for Kafka that the method names, with dots

	isVersion3      bool
	returnsBuilder  bool
	isBean          bool // the framework injects the method's mapper
	isPrimary       bool // it does so unless a qualifier asks for another
	isCustomizer    bool // the changes are for the framework's mapper
	feedsSerializer bool // a template's serializer gets the mapper of the class
}

// An origin says where the mapper of a setup comes from.
type origin int

const (
	none     origin = iota // the setup changes a mapper from elsewhere
	made                   // by a constructor, a builder or a library
	copied                 // from another mapper
	built                  // by an injected builder
	borrowed               // a bean's method takes it from another method
)

// The simple names of the classes through which code sets up a mapper.
const (
	mapperClasses  = "ObjectMapper JsonMapper"
	builderClasses = "JsonMapper$Builder MapperBuilder Jackson2ObjectMapperBuilder"
	// serializerClasses are Spring's serializers and converters of messages.
	serializerClasses = `JsonSerializer JacksonJsonSerializer Jackson2JsonMessageConverter JacksonJsonMessageConverter
		MappingJackson2MessageConverter`
)

// baseName returns the name of a class without its package.
func baseName(class string) string { return class[strings.LastIndexByte(class, '/')+1:] }

func outerClass(class string) string {
	outer, _, _ := strings.Cut(class, "$")
	return outer
}

func areNested(a, b *project.Class) bool { return outerClass(a.Name) == outerClass(b.Name) }

func isMapper(class string) bool { return isJackson(class) && among(baseName(class), mapperClasses) }

func isBuilder(class string) bool {
	return (isJackson(class) || isSpring(class)) && among(baseName(class), builderClasses)
}

func isMapperOrBuilder(class string) bool { return isMapper(class) || isBuilder(class) }

func isSpring(class string) bool { return strings.HasPrefix(class, "org/springframework/") }

// readSetups reads the code of the project's classes that name a mapper, a builder or a module.
func (x *Index) readSetups(classes []*project.Class) {
	x.mapperUses = map[*project.Class][]string{}
	for _, c := range classes {
		if c.Module == nil {
			continue
		}
		if c.Mentions(version3Package) && !slices.Contains(x.version3, c.Module) {
			x.version3 = append(x.version3, c.Module)
		}
		usesJackson := c.Mentions("jackson/") || c.Mentions("Jackson")
		if usesJackson {
			x.addSetup(x.readDeclaration(c))
		}
		setsUp := usesJackson && (c.Mentions("Mapper") || c.Mentions("Module") || c.Mentions("ObjectWriter"))
		if !setsUp && !c.Mentions(valueSerializer) {
			continue
		}
		for _, m := range c.Methods {
			if m.HasCode() && !m.Flags.Has(classfile.Bridge) {
				x.addSetup(x.readMethod(c, m))
			}
		}
	}
}

func (x *Index) addSetup(s *setup) {
	hasChanges := s.changes.settings != nil || s.changes.custom != nil || s.changes.Unknown != ""
	if hasChanges || s.origin != none || s.feedsSerializer || s.serializers != nil {
		x.setups = append(x.setups, s)
	}
}

// readDeclaration finds the serializers and mix-ins that Spring Boot registers, and the project's own serializers for Kafka.
func (x *Index) readDeclaration(c *project.Class) *setup {
	s := &setup{class: c, isCustomizer: true}
	declared := annotations(c.Annotations)
	if outer := x.class(c.Module, outerClass(c.Name)); outer != nil {
		declared = slices.Concat(declared, outer.Annotations)
	}
	if declared.has("JsonComponent JacksonComponent") {
		s.changes.custom = x.serializedBy(c.Module, c.Name)
	}
	for _, name := range []string{"JsonMixin", "JacksonMixin"} {
		mixin, _ := declared.find(name)
		s.changes.custom = slices.Concat(s.changes.custom, mixin.Values["value"], mixin.Values["type"])
	}
	s.feedsSerializer = slices.Contains(c.Supertypes, "org/apache/kafka/common/serialization/Serializer")
	return s
}

// serializedBy returns the class that a serializer of the project writes, if it is one.
func (x *Index) serializedBy(module *project.Module, serializer string) []string {
	for _, a := range x.ancestors(module, classfile.Type{Name: serializer})[1:] {
		if strings.HasSuffix(a.Name, "Serializer") && a.class == nil {
			written := argument(a.Type, 0)
			if written.Name == classfile.VariableType {
				return []string{classfile.ObjectType}
			}
			return []string{written.Name}
		}
	}
	return nil
}

// calls reports whether a class may exchange a mapper with another class, or uses a module that the other defines.
func (x *Index) calls(from, to *project.Class) bool {
	return slices.Contains(x.mapperUses[from], outerClass(to.Name))
}

// receivesMapper reports whether a mapper is injected into a class.
func receivesMapper(c *project.Class) bool {
	takesMapper := func(m *classfile.Method) bool {
		parameters, _ := classfile.Types(m.Descriptor)
		return (m.Name == "<init>" || annotations(m.Annotations).has("Bean")) && slices.ContainsFunc(parameters, isMapper)
	}
	isInjected := func(f *classfile.Field) bool {
		return isMapper(classfile.ParseType(f.Descriptor).Name) && annotations(f.Annotations).has("Autowired Inject Resource")
	}
	return slices.ContainsFunc(c.Methods, takesMapper) || slices.ContainsFunc(c.Fields, isInjected)
}

// hasQualifier reports whether a class asks for some bean by its name.
func hasQualifier(c *project.Class) bool {
	const qualifiers = "Qualifier Named Resource"
	return slices.ContainsFunc(c.Methods, func(m *classfile.Method) bool { return annotations(m.Annotations).has(qualifiers) }) ||
		slices.ContainsFunc(c.Fields, func(f *classfile.Field) bool { return annotations(f.Annotations).has(qualifiers) })
}

func (x *Index) readMethod(c *project.Class, m *classfile.Method) *setup {
	parameters, result := classfile.Types(m.Descriptor)
	isBean := annotations(m.Annotations).has("Bean Produces Singleton ApplicationScoped")
	s := &setup{class: c, isBean: isBean && isMapperOrBuilder(result), isPrimary: annotations(m.Annotations).has("Primary")}
	s.returnsBuilder = isBuilder(result)
	takesBuilder := slices.ContainsFunc(parameters, isBuilder)
	isForBoot := takesBuilder && (c.Mentions("BuilderCustomizer") || strings.Contains(m.Descriptor, "Jackson2ObjectMapperBuilder"))
	s.isCustomizer = isForBoot || isBean && strings.HasSuffix(result, "Module")
	code, err := m.Code()
	if err != nil {
		s.changes.refuse(dotted(c.Name) + " could not be read")
	}
	x.readCode(s, code.Instructions)
	s.serializers = namedSerializers(code.Instructions)
	if s.isBean && s.origin == none {
		s.origin = borrowed
	}
	return s
}

// readCode applies the calls of a method to its setup. The operands of a call are the instructions since the last call on a mapper.
func (x *Index) readCode(s *setup, instructions []classfile.Instruction) {
	var operands []classfile.Instruction
	branchEnd := -1 // the last instruction at which two paths meet
	for i, in := range instructions {
		isCall := in.Op == classfile.Invoke || in.Op == classfile.Special || in.Op == classfile.Function
		x.noteUse(s.class, in)
		if x.takesFromLibrary(in) {
			s.origin = made
			s.changes.refuse(dotted(s.class.Name) + " takes its mapper from " + dotted(in.Member.Owner))
		}
		switch {
		case len(in.Targets) > 0:
			branchEnd = max(branchEnd, slices.Max(in.Targets))
		case !isCall:
			operands = append(operands, in)
		case x.readCall(s, call{in.Member, operands, i <= branchEnd}):
			operands = nil
		}
	}
}

// namedSerializers returns the class literals that follow Kafka's key for the serializer of values.
func namedSerializers(instructions []classfile.Instruction) (names []string) {
	key := ""
	for _, in := range instructions {
		switch {
		case in.Op == classfile.String:
			key = in.Text
		case in.Op == classfile.ClassName && key == valueSerializer && strings.HasSuffix(in.Text, "Serializer"):
			names = append(names, dotted(in.Text))
		}
	}
	return names
}

// valueSerializer is Kafka's key for the serializer of values.
const valueSerializer = "value.serializer"

// takesFromLibrary reports whether an instruction gets a mapper from code that is not read.
func (x *Index) takesFromLibrary(in classfile.Instruction) bool {
	isRead := x.isOwn(in.Member.Owner) || isJackson(in.Member.Owner) || isMapperOrBuilder(in.Member.Owner)
	return !isRead && in.Member.Name != springsMapper && isMapper(classfile.ParseType(in.Member.Descriptor).Name)
}

// noteUse records the class of a member that is a mapper, a builder or a module, or that takes or returns one.
func (x *Index) noteUse(c *project.Class, in classfile.Instruction) {
	owner := in.Member.Owner
	if x.classes[owner] == nil {
		return
	}
	isModule := slices.ContainsFunc(x.ancestors(c.Module, classfile.Type{Name: owner}), func(a ancestor) bool {
		return isJackson(a.Name) && strings.HasSuffix(a.Name, "Module")
	})
	isInjection := in.Member.Name == "<init>" // a class that is given a mapper seldom sets it up
	if isModule || strings.Contains(in.Member.Descriptor, "jackson/databind/") && !isInjection {
		x.mapperUses[c] = append(x.mapperUses[c], outerClass(owner))
	}
}
