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

	creates         bool // makes a mapper
	isCopy          bool // that mapper starts with the framework's settings
	isVersion3      bool
	isBean          bool // the framework injects that mapper
	isCustomizer    bool // the changes are for the framework's mapper
	feedsSerializer bool // a template's serializer gets the mapper of the class
}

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

func isMapper(class string) bool { return isJackson(class) && among(baseName(class), mapperClasses) }

func isMapperOrBuilder(class string) bool {
	isBuilder := among(baseName(class), builderClasses) && (isJackson(class) || isSpring(class))
	return isBuilder || isMapper(class)
}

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
		if !c.Mentions("jackson/") && !c.Mentions("Jackson") {
			continue
		}
		x.addSetup(x.readDeclaration(c))
		if !c.Mentions("Mapper") && !c.Mentions("Module") {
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
	if hasChanges || s.creates || s.feedsSerializer {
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
func (x *Index) receivesMapper(c *project.Class) bool {
	takesMapper := func(m *classfile.Method) bool {
		parameters, _ := classfile.Types(m.Descriptor)
		return (m.Name == "<init>" || annotations(m.Annotations).has("Bean")) && slices.ContainsFunc(parameters, isMapper)
	}
	isInjected := func(f *classfile.Field) bool {
		return isMapper(classfile.ParseType(f.Descriptor).Name) && annotations(f.Annotations).has("Autowired Inject")
	}
	return slices.ContainsFunc(c.Methods, takesMapper) || slices.ContainsFunc(c.Fields, isInjected)
}

// readMethod reads the calls of a method. The operands of a call are the constants and the new objects since the last call on a mapper.
func (x *Index) readMethod(c *project.Class, m *classfile.Method) *setup {
	_, result := classfile.Types(m.Descriptor)
	isBean := annotations(m.Annotations).has("Bean Produces Singleton ApplicationScoped")
	s := &setup{class: c, isBean: isBean && isMapperOrBuilder(result)}
	s.isCustomizer = strings.Contains(m.Descriptor, "Jackson2ObjectMapperBuilder;") || isBean && strings.HasSuffix(result, "Module")
	code, err := m.Code()
	if err != nil {
		s.changes.refuse(dotted(c.Name) + " could not be read")
	}
	var operands []classfile.Instruction
	branchEnd := -1 // the last instruction at which two paths meet
	for i, in := range code.Instructions {
		isCall := in.Op == classfile.Invoke || in.Op == classfile.Special || in.Op == classfile.Function
		x.noteUse(c, in)
		switch {
		case len(in.Targets) > 0:
			branchEnd = max(branchEnd, slices.Max(in.Targets))
		case !isCall:
			operands = append(operands, in)
		case x.readCall(s, call{in.Member, operands, i <= branchEnd}):
			operands = nil
		}
	}
	return s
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
