package jackson

import (
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
)

// A call is a call in a method that may set up a mapper.
type call struct {
	classfile.Member
	operands      []classfile.Instruction
	isConditional bool
}

// harmlessCalls lists the methods of mappers and builders that change no name and no JSON type.
// A module counts where it is made.
const harmlessCalls = `build read* write writeValue* writeTree writer writerFor writerWithDefaultPrettyPrinter convertValue valueToTree tree* updateValue
	create* get* construct* can* is* nullNode missingNode version toString hashCode equals
	registerModule* addModule* modules* registerSubtypes addHandler deserializer* coercionConfig* withCoercionConfig*
	setTimeZone timeZone defaultTimeZone setLocale locale defaultLocale indentOutput setDefaultPrettyPrinter defaultPrettyPrinter
	failOn* defaultViewInclusion setDefaultLeniency defaultLeniency setDefaultSetterInfo setNodeFactory setTypeFactory postConfigurer`

// harmlessModules lists modules outside Jackson that serialize only the types of their own library.
const harmlessModules = "ConstraintViolationProblemModule GeoJsonModule GeoModule JsonNullableModule JtsModule MoneyModule ProblemModule VavrModule"

// readCall applies a call to a setup, and reports whether it has used the operands.
func (x *Index) readCall(s *setup, c call) bool {
	parameters, _ := classfile.Types(c.Descriptor)
	isOnMapper := isMapperOrBuilder(c.Owner)
	isKnown := true
	switch {
	case isSpring(c.Owner) && among(path.Base(c.Owner), serializerClasses):
		s.feedsSerializer = s.feedsSerializer || slices.ContainsFunc(parameters, isMapper)
		return false
	case s.readCreation(c):
	case isJackson(c.Owner) && among(c.Name, "registerKotlinModule kotlinModule*"), strings.Contains(c.Owner, "/KotlinModule"):
		s.changes.set(kotlinModule, on)
		return false
	case c.Name == "<init>" && path.Base(c.Owner) == "ParameterNamesModule":
		s.changes.set(parameterNames, on)
	case c.Name == "<init>" && among(path.Base(c.Owner), "JaxbAnnotationModule JakartaXmlBindAnnotationModule"):
		isKnown = false
	case c.Name == "<init>" && strings.HasSuffix(c.Owner, "Module"):
		isKnown = isJackson(c.Owner) || among(path.Base(c.Owner), harmlessModules) || x.isOwn(c.Owner)
	case isJackson(c.Owner) && among(c.Name, "withView withRootName"):
		isKnown = path.Base(c.Owner) != "ObjectWriter"
	case among(c.Name, "setSerializerModifier addBeanSerializerModifier addSerializers setSerializers insertAnnotationIntrospector setNamingStrategy"):
		isKnown = !strings.Contains(c.Descriptor, "jackson/")
	case among(c.Name, "addSerializer serializers serializerByType addMixIn mixIn setMixInAnnotation* configOverride withConfigOverride"):
		isKnown = x.readCustom(s, c) || !strings.Contains(c.Owner+c.Descriptor, "ackson")
	case among(c.Name, "addDeserializer addKeyDeserializer addKeySerializer"):
	case !isOnMapper:
		return false
	default:
		isKnown = s.changes.readSetting(c)
	}
	if !isKnown {
		s.changes.refuse(dotted(s.class.Name) + " calls " + c.String())
	}
	return true
}

func (c call) String() string {
	if c.Name == "<init>" {
		return "new " + simpleName(c.Owner)
	}
	return path.Base(c.Owner) + "." + c.Name
}

// springsMapper is the method by which Spring's serializers make their mapper.
const springsMapper = "enhancedObjectMapper"

// readCreation reports whether a call makes a mapper or a builder.
func (s *setup) readCreation(c call) bool {
	isOnMapper := isMapperOrBuilder(c.Owner)
	isForKotlin := isJackson(c.Owner) && among(c.Name, "jacksonObjectMapper* jacksonMapperBuilder*")
	isSpringUtility := isSpring(c.Owner) && c.Name == springsMapper
	isCopy := isOnMapper && among(c.Name, "copy rebuild")
	isNew := isOnMapper && among(c.Name, "<init> builder json") || isJackson(c.Owner) && c.Name == "jsonMapper"
	if !isNew && !isCopy && !isForKotlin && !isSpringUtility {
		return false
	}
	s.copies = s.copies || isCopy
	if !isCopy {
		s.creates, s.isVersion3 = true, strings.HasPrefix(c.Owner, version3Package)
	}
	if slices.Contains(s.class.Supertypes, c.Owner) {
		s.changes.refuse(dotted(s.class.Name) + " is a subclass of " + path.Base(c.Owner))
	}
	if isForKotlin || isSpring(c.Owner) {
		s.changes.set(kotlinModule, on)
	}
	return true
}

// readCustom records the classes to which a call gives a serializer or a mix-in, and reports whether it found any.
func (x *Index) readCustom(s *setup, c call) bool {
	var classes []string
	for _, in := range c.operands {
		switch {
		case in.Op == classfile.ClassName:
			classes = append(classes, in.Text)
		case in.Op == classfile.New && isJackson(in.Text) && strings.HasSuffix(in.Text, "Serializer"):
			classes = append(classes, "java/time/"+strings.TrimSuffix(path.Base(in.Text), "Serializer"))
		case in.Op == classfile.New:
			classes = append(classes, x.serializedBy(s.class.Module, in.Text)...)
		case in.Op == classfile.GetField && in.Member.Name == "TYPE": // long.class
			classes = append(classes, primitiveOf(in.Member.Owner))
		}
	}
	s.changes.custom = append(s.changes.custom, classes...)
	return classes != nil
}

func primitiveOf(box string) string {
	return map[string]string{"Boolean": "Z", "Byte": "B", "Character": "C", "Short": "S", "Integer": "I", "Long": "J", "Float": "F", "Double": "D"}[path.Base(box)]
}

// readSetting applies a call on a mapper or a builder, and reports whether its effect is known.
func (m *Mapper) readSetting(c call) bool {
	switch {
	case among(c.Name, "setPropertyNamingStrategy propertyNamingStrategy"):
		return !c.isConditional && m.setNaming(c.strategy())
	case among(c.Name, "setSerializationInclusion serializationInclusion setDefaultPropertyInclusion defaultPropertyInclusion changeDefaultPropertyInclusion"):
		m.set(inclusionSetting, varies)
		if levels := c.constants("JsonInclude$Include"); len(levels) == 1 && !c.isConditional {
			m.set(inclusionSetting, levels[0])
		}
	case among(c.Name, "setVisibility visibility"):
		accessors, levels := c.constants("PropertyAccessor"), c.constants("JsonAutoDetect$Visibility")
		if len(accessors) != 1 || len(levels) != 1 || c.isConditional {
			return false
		}
		m.setVisibility(accessors[0], levels[0])
	case among(c.Name, "setDateFormat dateFormat simpleDateFormat defaultDateFormat"):
		m.set(dateFormat, on)
		m.set(dateTimestamps, off)
	case among(c.Name, "findAndRegisterModules findAndAddModules findModules*"):
		m.set(kotlinModule, on)
		m.set(parameterNames, on)
	case c.Name == "configure" && isSpring(c.Owner):
	case among(c.Name, "enable disable configure featuresToEnable featuresToDisable"):
		return m.readFeatures(c)
	default:
		return among(c.Name, harmlessCalls)
	}
	return true
}

// readingFeatures lists the enums of features that concern reading alone.
const readingFeatures = "DeserializationFeature JsonParser$Feature JsonReadFeature StreamReadFeature KotlinFeature"

func (m *Mapper) readFeatures(c call) bool {
	state := varies
	switch {
	case c.isConditional:
	case among(c.Name, "enable featuresToEnable"):
		state = on
	case among(c.Name, "disable featuresToDisable"):
		state = off
	case len(c.operands) > 0 && among(c.operands[len(c.operands)-1].Text, on+" "+off):
		state = c.operands[len(c.operands)-1].Text
	}
	found := false
	for _, in := range c.operands {
		if in.Op != classfile.GetField || !strings.HasSuffix(in.Member.Owner, "Feature") {
			continue
		}
		found = true
		if !among(path.Base(in.Member.Owner), readingFeatures) && !m.setFeature(in.Member.Name, state) {
			return false
		}
	}
	return found
}

// constants returns the operands that are constants of an enum.
func (c call) constants(enum string) (names []string) {
	for _, in := range c.operands {
		if in.Op == classfile.GetField && path.Base(in.Member.Owner) == enum {
			names = append(names, in.Member.Name)
		}
	}
	return names
}

// strategy returns the qualified name of the constant or of the new object that is the last operand, or "".
func (c call) strategy() string {
	for _, in := range slices.Backward(c.operands) {
		switch {
		case in.Op == classfile.Cast, in.Op == classfile.Shuffle:
			continue
		case in.Op == classfile.New:
			return in.Text
		case in.Op == classfile.GetField && in.Member.Name == "INSTANCE":
			return in.Member.Owner
		case in.Op == classfile.GetField:
			return in.Member.Owner + "." + in.Member.Name
		}
		break
	}
	return ""
}
