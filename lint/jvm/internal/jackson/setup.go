package jackson

import (
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// A setup is what one method, or the declaration of a class, does to a mapper.
type setup struct {
	class   *project.Class
	changes Mapper

	serializers []string // the serializers for Kafka that the method names, with dots

	creates         bool // the method makes a mapper
	copies          bool // the method copies a mapper
	isVersion3      bool
	isBean          bool // the method's mapper replaces that of the framework
	isCustomizer    bool // the changes are for the framework's mapper
	feedsSerializer bool // a template's serializer gets a mapper of the application
}

// The simple names of the classes through which code sets up a mapper.
const (
	mapperClasses  = "ObjectMapper JsonMapper"
	builderClasses = "JsonMapper$Builder MapperBuilder Jackson2ObjectMapperBuilder"
	// serializerClasses are Spring's serializers and converters of messages.
	serializerClasses = `JsonSerializer JacksonJsonSerializer Jackson2JsonMessageConverter JacksonJsonMessageConverter
		MappingJackson2MessageConverter`
)

func isMapper(class string) bool { return isJackson(class) && among(path.Base(class), mapperClasses) }

func isBuilder(class string) bool {
	return (isJackson(class) || isSpring(class)) && among(path.Base(class), builderClasses)
}

func isMapperOrBuilder(class string) bool { return isMapper(class) || isBuilder(class) }

func isSpring(class string) bool { return strings.HasPrefix(class, "org/springframework/") }

// injectingPackages show that a framework may give a mapper to the code.
const injectingPackages = "org/springframework/ io/quarkus/ org/eclipse/microprofile/ jakarta/ javax/inject/"

// readSetups reads the code of the project's classes that name a mapper, a builder or a module.
func (x *Index) readSetups(classes []*project.Class) {
	for _, c := range classes {
		if c.Module == nil {
			continue
		}
		if c.Mentions(version3Package) && !slices.Contains(x.version3, c.Module) {
			x.version3 = append(x.version3, c.Module)
		}
		if slices.ContainsFunc(strings.Fields(injectingPackages), c.Mentions) && !slices.Contains(x.injecting, c.Module) {
			x.injecting = append(x.injecting, c.Module)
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
	if hasChanges || s.creates || s.isBean || s.feedsSerializer || s.serializers != nil {
		x.setups = append(x.setups, s)
	}
}

// readDeclaration finds the serializers and mix-ins that Spring Boot registers, and the project's own serializers for Kafka.
func (x *Index) readDeclaration(c *project.Class) *setup {
	s := &setup{class: c, isCustomizer: true}
	declared := annotations(c.Annotations)
	outerName, _, _ := strings.Cut(c.Name, "$")
	if outer := x.class(c.Module, outerName); outer != nil {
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

func (x *Index) readMethod(c *project.Class, m *classfile.Method) *setup {
	parameters, result := classfile.Types(m.Descriptor)
	isBean := annotations(m.Annotations).has("Bean Produces Singleton ApplicationScoped")
	takesMapper := slices.ContainsFunc(parameters, isMapperOrBuilder)
	s := &setup{class: c, isBean: isBean && isMapperOrBuilder(result) && !takesMapper}
	takesBuilder := slices.ContainsFunc(parameters, isBuilder)
	isForBoot := takesBuilder && (c.Mentions("BuilderCustomizer") || strings.Contains(m.Descriptor, "Jackson2ObjectMapperBuilder"))
	s.isCustomizer = isForBoot || isBean && strings.HasSuffix(result, "Module")
	code, err := m.Code()
	if err != nil {
		s.changes.refuse(dotted(c.Name) + " could not be read")
	}
	x.readCode(s, code.Instructions)
	s.serializers = namedSerializers(code.Instructions)
	return s
}

// readCode applies the calls of a method to its setup. The operands of a call are the instructions since the last call on a mapper.
func (x *Index) readCode(s *setup, instructions []classfile.Instruction) {
	var operands []classfile.Instruction
	branchEnd := -1 // the last instruction at which two paths meet
	for i, in := range instructions {
		isCall := in.Op == classfile.Invoke || in.Op == classfile.Special || in.Op == classfile.Function
		if x.takesFromLibrary(in) {
			s.creates = true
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
