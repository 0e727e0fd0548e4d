package schematext

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/descriptorpb"
)

// Field numbers of descriptor.proto, of which source paths consist.
const (
	fileMessages  = 4
	messageFields = 2
	messageNested = 3
)

// layout returns source positions that make the printer keep the index of every nested
// message, which the wire format holds. A map or a group declares a nested message
// where its field stands, so other nested messages go between the fields.
func layout(d *descriptorpb.FileDescriptorProto) *descriptorpb.SourceCodeInfo {
	info := new(descriptorpb.SourceCodeInfo)
	for i, m := range d.MessageType {
		layoutMessage(info, m, []int32{fileMessages, int32(i)})
	}
	return info
}

func layoutMessage(info *descriptorpb.SourceCodeInfo, m *descriptorpb.DescriptorProto, path []int32) {
	place := func(kind int32, i int) {
		info.Location = append(info.Location, &descriptorpb.SourceCodeInfo_Location{
			Path: append(slices.Clone(path), kind, int32(i)), Span: []int32{int32(len(info.Location) + 1), 0, 1}})
	}
	implied := map[string]bool{} // nested messages that a field declares
	for i, nested := range m.NestedType {
		implied[nested.GetName()] = nested.GetOptions().GetMapEntry()
		layoutMessage(info, nested, append(slices.Clone(path), messageNested, int32(i)))
	}
	next := 0
	for i, f := range m.Field {
		name := f.GetTypeName()[strings.LastIndexByte(f.GetTypeName(), '.')+1:]
		if _, nested := implied[name]; nested && f.GetType() == descriptorpb.FieldDescriptorProto_TYPE_GROUP {
			implied[name] = true
		}
		if implied[name] {
			for ; next < len(m.NestedType) && !implied[m.NestedType[next].GetName()]; next++ {
				place(messageNested, next)
			}
			next++
		}
		place(messageFields, i)
	}
}

// declareEntries makes the printer declare each entry of a map that precedes a nested message,
// so that a client which counts declarations finds the indexes of the descriptor.
func declareEntries(messages []*descriptorpb.DescriptorProto) {
	followed := false
	for _, m := range slices.Backward(messages) {
		if !m.GetOptions().GetMapEntry() {
			followed = true
			declareEntries(m.NestedType)
		} else if followed {
			name := &descriptorpb.UninterpretedOption_NamePart{NamePart: new("map_entry"), IsExtension: new(false)}
			option := &descriptorpb.UninterpretedOption{Name: []*descriptorpb.UninterpretedOption_NamePart{name}, IdentifierValue: new("true")}
			m.Options = &descriptorpb.MessageOptions{UninterpretedOption: []*descriptorpb.UninterpretedOption{option}}
		}
	}
}

// normalizeFile sorts what has no order. Messages keep theirs, because the wire format
// holds their indexes, and an enum keeps its first value, which is its default.
func normalizeFile(d *descriptorpb.FileDescriptorProto) {
	imports := slices.Sorted(slices.Values(d.Dependency))
	for _, indexes := range [][]int32{d.PublicDependency, d.WeakDependency} {
		for i, at := range indexes {
			indexes[i] = int32(slices.Index(imports, d.Dependency[at]))
		}
	}
	d.Dependency = imports
	normalizeTypes(d.MessageType, d.EnumType)
}

func normalizeTypes(messages []*descriptorpb.DescriptorProto, enums []*descriptorpb.EnumDescriptorProto) {
	for _, m := range messages {
		sortFields(m.Field)
		sortBy(m.ReservedRange, (*descriptorpb.DescriptorProto_ReservedRange).GetStart)
		sortBy(m.ExtensionRange, (*descriptorpb.DescriptorProto_ExtensionRange).GetStart)
		slices.Sort(m.ReservedName)
		normalizeTypes(m.NestedType, m.EnumType)
	}
	for _, e := range enums {
		sortBy(e.Value[min(1, len(e.Value)):], (*descriptorpb.EnumValueDescriptorProto).GetNumber)
		sortBy(e.ReservedRange, (*descriptorpb.EnumDescriptorProto_EnumReservedRange).GetStart)
		slices.Sort(e.ReservedName)
	}
}

// sortFields sorts by number. The fields of a oneof stay together, at the lowest of theirs.
func sortFields(fields []*descriptorpb.FieldDescriptorProto) {
	sortBy(fields, (*descriptorpb.FieldDescriptorProto).GetNumber)
	lowest := map[int32]int32{}
	for _, f := range slices.Backward(fields) {
		if f.OneofIndex != nil {
			lowest[f.GetOneofIndex()] = f.GetNumber()
		}
	}
	sortBy(fields, func(f *descriptorpb.FieldDescriptorProto) int32 {
		if f.OneofIndex != nil {
			return lowest[f.GetOneofIndex()]
		}
		return f.GetNumber()
	})
}

func sortBy[T any, K cmp.Ordered](list []T, key func(T) K) {
	slices.SortStableFunc(list, func(a, b T) int { return cmp.Compare(key(a), key(b)) })
}
