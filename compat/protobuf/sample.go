package protobuf

import (
	"math"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
)

const (
	maxEnumSamples = 100
	maxSampleDepth = 3   // of messages within messages
	maxRequired    = 256 // required fields that are filled in for one event
)

// samples returns values of one element of a field, an ordinary one first,
// then those at the edges of its type. None is the type's zero value, which a
// writer may leave out.
func samples(fd protoreflect.FieldDescriptor) []protoreflect.Value {
	var list []protoreflect.Value
	add := func(values ...any) {
		for _, v := range values {
			list = append(list, protoreflect.ValueOf(v))
		}
	}
	switch fd.Kind() {
	case protoreflect.BoolKind:
		add(true)
	case protoreflect.Int32Kind, protoreflect.Sint32Kind, protoreflect.Sfixed32Kind:
		add(int32(1), int32(-1), int32(math.MaxInt32), int32(math.MinInt32))
	case protoreflect.Int64Kind, protoreflect.Sint64Kind, protoreflect.Sfixed64Kind:
		add(int64(1), int64(-1), int64(1)<<31, int64(1)<<32, int64(math.MaxInt64), int64(math.MinInt64))
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind:
		add(uint32(1), uint32(math.MaxUint32))
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		add(uint64(1), uint64(1)<<31, uint64(1)<<32, uint64(math.MaxUint64))
	case protoreflect.FloatKind:
		add(float32(1.5))
	case protoreflect.DoubleKind:
		add(1.5, 0.1)
	case protoreflect.StringKind:
		add("abc", "é")
	case protoreflect.BytesKind:
		add([]byte("abc"), []byte{0xff})
	case protoreflect.EnumKind:
		return enumSamples(fd.Enum())
	default:
		for variant := range 2 {
			add(sampleMessage(fd.Message(), variant, maxSampleDepth).ProtoReflect())
		}
	}
	return list
}

func enumSamples(e protoreflect.EnumDescriptor) []protoreflect.Value {
	var list []protoreflect.Value
	for i := range min(e.Values().Len(), maxEnumSamples) {
		if n := e.Values().Get(i).Number(); n != 0 {
			list = append(list, protoreflect.ValueOfEnum(n))
		}
	}
	switch {
	case len(list) > 0:
		return list
	case e.IsClosed(): // a field of a closed enum has presence, so its zero is written
		return []protoreflect.Value{protoreflect.ValueOfEnum(0)}
	}
	return []protoreflect.Value{protoreflect.ValueOfEnum(1)}
}

// sampleMessage sets one field of a message. Variants
// agree in the lowest field and differ in the next one, so that as entries of a
// map they would have one key.
func sampleMessage(md protoreflect.MessageDescriptor, variant, depth int) *dynamicpb.Message {
	m := dynamicpb.NewMessage(md)
	if depth == 0 || md.FullName() == "google.protobuf.Any" {
		return m
	}
	lowest, next := lowestFields(md.Fields())
	if lowest != nil {
		setElement(m, lowest, 0, depth-1)
	}
	if next != nil && next.ContainingOneof() == nil {
		setElement(m, next, variant, depth-1)
	}
	return m
}

// lowestFields returns the two fields with the lowest numbers, or nil.
func lowestFields(fields protoreflect.FieldDescriptors) (lowest, next protoreflect.FieldDescriptor) {
	for i := range fields.Len() {
		fd := fields.Get(i)
		switch {
		case lowest == nil || fd.Number() < lowest.Number():
			lowest, next = fd, lowest
		case next == nil || fd.Number() < next.Number():
			next = fd
		}
	}
	return lowest, next
}

// setElement gives a field one element.
func setElement(m protoreflect.Message, fd protoreflect.FieldDescriptor, variant, depth int) {
	switch {
	case fd.IsMap():
		entry := sampleMessage(fd.Message(), variant, depth)
		putEntry(m, fd, entry)
	case fd.Message() != nil:
		set(m, fd, protoreflect.ValueOfMessage(sampleMessage(fd.Message(), variant, depth)))
	default:
		values := samples(fd)
		set(m, fd, values[min(variant, len(values)-1)])
	}
}

// set gives a field values: the first, unless it is a list.
func set(m protoreflect.Message, fd protoreflect.FieldDescriptor, values ...protoreflect.Value) {
	if !fd.IsList() {
		m.Set(fd, values[0])
		return
	}
	list := m.Mutable(fd).List()
	for _, v := range values {
		list.Append(v)
	}
}

// putEntry puts a map's entry, given as a message of its entry type.
func putEntry(m protoreflect.Message, fd protoreflect.FieldDescriptor, entry protoreflect.Message) {
	key := entry.Get(fd.MapKey()).MapKey()
	v := entry.Get(fd.MapValue())
	if fd.MapValue().Message() != nil && !entry.Has(fd.MapValue()) {
		v = entry.NewField(fd.MapValue())
	}
	m.Mutable(fd).Map().Set(key, v)
}

// fillRequired sets the required fields of a message and of the messages in it,
// up to maxRequired in all: a message may require itself.
func fillRequired(root protoreflect.Message) {
	left := maxRequired
	for queue := []protoreflect.Message{root}; len(queue) > 0; queue = queue[1:] {
		m := queue[0]
		required := m.Descriptor().RequiredNumbers()
		for i := 0; i < required.Len() && left > 0; i++ {
			if fd := m.Descriptor().Fields().ByNumber(required.Get(i)); !m.Has(fd) {
				setElement(m, fd, 0, 0)
				left--
			}
		}
		queue = append(queue, children(m)...)
	}
}

// children returns the messages that the fields of m hold.
func children(m protoreflect.Message) (list []protoreflect.Message) {
	for _, fd := range present(m) {
		switch v := m.Get(fd); {
		case fd.Message() == nil, fd.IsMap() && fd.MapValue().Message() == nil:
		case fd.IsMap():
			for _, k := range sortedKeys(v.Map()) {
				list = append(list, v.Map().Get(k).Message())
			}
		case fd.IsList():
			for i := range v.List().Len() {
				list = append(list, v.List().Get(i).Message())
			}
		default:
			list = append(list, v.Message())
		}
	}
	return list
}

func byNumber(fields protoreflect.FieldDescriptors) []protoreflect.FieldDescriptor {
	list := make([]protoreflect.FieldDescriptor, fields.Len())
	for i := range list {
		list[i] = fields.Get(i)
	}
	sortByNumber(list)
	return list
}
