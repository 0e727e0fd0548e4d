package jackson

import (
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
)

// The types for which Jackson has a serializer.
const (
	primitives = "Z B S I J F D C"
	booleans   = "Z java/lang/Boolean java/util/concurrent/atomic/AtomicBoolean"
	integers   = `B S I J java/lang/Byte java/lang/Short java/lang/Integer java/lang/Long java/math/BigInteger
		java/util/concurrent/atomic/AtomicInteger java/util/concurrent/atomic/AtomicLong`
	fractions = "F D java/lang/Float java/lang/Double java/lang/Number java/math/BigDecimal"
	texts     = `C java/lang/Character java/lang/String java/lang/CharSequence java/lang/Class java/net/URI java/net/URL
		java/util/Currency java/util/Locale java/util/TimeZone java/time/ZoneId java/time/ZoneOffset java/time/Period java/time/DayOfWeek`
	collections = `[ java/lang/Iterable java/util/Collection java/util/List java/util/ArrayList java/util/LinkedList java/util/Set
		java/util/HashSet java/util/LinkedHashSet java/util/SortedSet java/util/TreeSet java/util/EnumSet java/util/Queue java/util/Deque`
	dictionaries = `java/util/Map java/util/HashMap java/util/LinkedHashMap java/util/SortedMap java/util/TreeMap java/util/EnumMap
		java/util/concurrent/ConcurrentMap java/util/concurrent/ConcurrentHashMap`
	instants   = "java/time/Instant java/time/OffsetDateTime java/time/ZonedDateTime"
	oldDates   = "java/util/Date java/util/Calendar java/sql/Timestamp"
	localTimes = "java/time/LocalDate java/time/LocalDateTime java/time/LocalTime java/time/YearMonth"
)

// A format is the shape that @JsonFormat asks for, or withPattern. It is empty for the type's own.
type format string

const withPattern format = "pattern"

func formatOf(all annotations) format {
	shape := all.value("JsonFormat", "shape")
	isOwn := shape == "" || among(shape, "ANY NATURAL")
	switch {
	case all.value("JsonFormat", "pattern") != "" && (isOwn || shape == "STRING"):
		return format(shape) + withPattern
	case isOwn:
		return ""
	}
	return format(shape)
}

func (f format) isString() bool { return f == "STRING" || f == "STRING"+withPattern }

// libraryShape returns the shape of a type of the Java platform. The format of a container is that of its elements.
func (s *shaper) libraryShape(t classfile.Type, f format) (shape codefacts.Shape, isKnown bool) {
	isBinaryOrText := t.Name == classfile.ArrayType && among(argument(t, 0).Name, "B C")
	isScalar := among(t.Name, booleans) || among(t.Name, integers) || among(t.Name, fractions)
	switch {
	case among(t.Name, texts), isBinaryOrText:
		shape.Writes = codefacts.String
	case isScalar && f.isString():
		shape.Writes = codefacts.String
	case among(t.Name, booleans) && f != "":
		shape = opaque("@JsonFormat changes its form")
	case among(t.Name, booleans):
		shape.Writes = codefacts.Boolean
	case isScalar:
		shape = codefacts.Shape{Writes: codefacts.Number, Integer: among(t.Name, integers)}
	case t.Name == "java/util/UUID":
		shape = codefacts.Shape{Writes: codefacts.String, Format: "uuid"}
	case among(t.Name, collections):
		shape = codefacts.Shape{Writes: codefacts.Array, Elem: s.shape(argument(t, 0), f)}
	case among(t.Name, dictionaries) && f == "":
		shape = codefacts.Shape{Writes: codefacts.Map, Elem: s.shape(argument(t, 1), f)}
	case among(t.Name, "java/util/Optional java/util/concurrent/atomic/AtomicReference"):
		shape = codefacts.Shape{Writes: codefacts.Pointer, Nullable: true, Elem: s.shape(argument(t, 0), f)}
	case among(t.Name, instants), among(t.Name, oldDates), among(t.Name, localTimes), t.Name == "java/time/Duration":
		shape = s.timeShape(t.Name, f)
	default:
		return shape, false
	}
	return shape, true
}

// timeShape returns the shape of a date, a time or a duration, which is a text or a timestamp.
func (s *shaper) timeShape(class string, f format) codefacts.Shape {
	timestamps := s.mapper.settings[dateTimestamps]
	if class == "java/time/Duration" {
		timestamps = s.mapper.settings[durationTimestamps]
	}
	isOld := among(class, oldDates)
	switch {
	case f == withPattern && class != "java/time/Duration", f == "STRING"+withPattern:
		return codefacts.Shape{Writes: codefacts.String}
	case f == "STRING":
		timestamps = off
	case f == "NUMBER" && !among(class, localTimes):
		timestamps = on
	case f != "":
		return opaque("@JsonFormat changes its form")
	case isOld && s.mapper.settings[dateFormat] != "":
		return opaque("the mapper has a date format of its own")
	}
	switch {
	case timestamps == varies:
		return opaque("the mapper may write it as a text or as a timestamp")
	case timestamps == on && among(class, localTimes):
		return codefacts.Shape{Writes: codefacts.Array, Elem: s.shape(classfile.Type{Name: "I"}, "")}
	case timestamps == on:
		return codefacts.Shape{Writes: codefacts.Number, Integer: isOld}
	case isOld, among(class, instants):
		return codefacts.Shape{Writes: codefacts.String, Format: "date-time"}
	case class == "java/time/LocalDate":
		return codefacts.Shape{Writes: codefacts.String, Format: "date"}
	}
	return codefacts.Shape{Writes: codefacts.String}
}

func enumShape(f format) codefacts.Shape {
	switch {
	case f == "", f.isString():
		return codefacts.Shape{Writes: codefacts.String}
	case f == "NUMBER", f == "NUMBER_INT":
		return codefacts.Shape{Writes: codefacts.Number, Integer: true}
	}
	return opaque("@JsonFormat changes its form")
}
