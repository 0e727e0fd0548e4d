package sameschema

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// protobufParts returns the file without its place and its import paths, each imported type
// that its fields reach, and the message indexes that survive a registry's reprint.
// Built-in types count too, because a reference can replace a built-in file.
func protobufParts(ctx context.Context, s *evctl.Schema) ([][]byte, error) {
	whole := *s
	whole.Message = "" // a registry stores files, not messages
	// Custom options are compared as written, because only one side may have their import.
	file, err := new(protobuf.Compiler).CompilePublished(ctx, &whole)
	if err != nil {
		return declaredParts(s.Text, err)
	}
	d := protobuf.ToProto(file.FileDescriptor)
	d.Name, d.Dependency, d.PublicDependency, d.WeakDependency = nil, nil, nil, nil
	normalizeTypes(d.MessageType, d.EnumType)
	sortBy(d.Extension, (*descriptorpb.FieldDescriptorProto).GetName)
	all := []proto.Message{d}
	used := usedTypes{}
	used.addAll(file.Messages())
	for _, name := range slices.Sorted(maps.Keys(used)) {
		if used[name].ParentFile().Path() == file.Path() {
			continue
		}
		holder := &descriptorpb.DescriptorProto{Name: new(string(name))}
		switch t := used[name].(type) {
		case protoreflect.MessageDescriptor:
			holder.NestedType = append(holder.NestedType, protodesc.ToDescriptorProto(t))
		case protoreflect.EnumDescriptor:
			holder.EnumType = append(holder.EnumType, protodesc.ToEnumDescriptorProto(t))
		}
		normalizeMessage(holder)
		all = append(all, holder)
	}
	parts := make([][]byte, len(all))
	for i, m := range all {
		if parts[i], err = (proto.MarshalOptions{Deterministic: true, AllowPartial: true}).Marshal(m); err != nil {
			return nil, err
		}
	}
	return append(parts, validationRules(s, used), []byte(file.UnknownOptions()), []byte(file.Indexes().Declared)), nil
}

// declaredParts serves a text that parses and does not compile, which other registries accept and reprint.
func declaredParts(text []byte, invalid error) ([][]byte, error) {
	d := protobuf.Declarations(text)
	if d == nil {
		return nil, invalid
	}
	normalizeTypes(d.MessageType, d.EnumType)
	part, err := proto.MarshalOptions{Deterministic: true, AllowPartial: true}.Marshal(d)
	return [][]byte{part, []byte(protobuf.ReadIndexes(text).Declared)}, err
}

// validationRules spells the rules of the used types, which a compilation drops if it lacks their import.
func validationRules(s *evctl.Schema, used usedTypes) []byte {
	var lines []string
	for _, file := range append(slices.Collect(maps.Values(s.Refs)), s) {
		if !protobuf.MayHaveRules(file.Text) {
			continue
		}
		for name, rules := range protobuf.Read(file.Text).Rules {
			if full := protoreflect.FullName(name); used[full] != nil || used[full.Parent()] != nil {
				lines = append(lines, name+" "+rules)
			}
		}
	}
	slices.Sort(lines)
	return []byte(strings.Join(slices.Compact(lines), "\n"))
}

// usedTypes holds messages and enums by full name.
type usedTypes map[protoreflect.FullName]protoreflect.Descriptor

func (u usedTypes) addAll(messages protoreflect.MessageDescriptors) {
	for i := range messages.Len() {
		u.add(messages.Get(i))
	}
}

func (u usedTypes) add(m protoreflect.MessageDescriptor) {
	if u[m.FullName()] != nil {
		return
	}
	u[m.FullName()] = m
	u.addAll(m.Messages())
	for i := range m.Fields().Len() {
		if field := m.Fields().Get(i); field.Message() != nil {
			u.add(field.Message())
		} else if enum := field.Enum(); enum != nil {
			u[enum.FullName()] = enum
		}
	}
}

// normalizeTypes sorts what a registry may reorder. Messages keep their order, because
// a wire header holds their indexes, and an enum its first number, which is its default.
func normalizeTypes(messages []*descriptorpb.DescriptorProto, enums []*descriptorpb.EnumDescriptorProto) {
	for _, m := range messages {
		normalizeMessage(m)
	}
	sortBy(enums, (*descriptorpb.EnumDescriptorProto).GetName)
	for _, e := range enums {
		var first int32
		if len(e.Value) > 0 {
			first = e.Value[0].GetNumber()
		}
		sortBy(e.Value, func(v *descriptorpb.EnumValueDescriptorProto) string {
			return fmt.Sprint(v.GetNumber() != first, v.GetName())
		})
		sortBy(e.ReservedRange, (*descriptorpb.EnumDescriptorProto_EnumReservedRange).GetStart)
		slices.Sort(e.ReservedName)
	}
}

func normalizeMessage(m *descriptorpb.DescriptorProto) {
	declared := slices.Clone(m.OneofDecl)
	sortBy(m.OneofDecl, (*descriptorpb.OneofDescriptorProto).GetName)
	for _, f := range m.Field {
		if f.OneofIndex != nil {
			f.OneofIndex = new(int32(slices.Index(m.OneofDecl, declared[*f.OneofIndex])))
		}
	}
	sortBy(m.Field, (*descriptorpb.FieldDescriptorProto).GetNumber)
	sortBy(m.Extension, (*descriptorpb.FieldDescriptorProto).GetName)
	sortBy(m.ReservedRange, (*descriptorpb.DescriptorProto_ReservedRange).GetStart)
	sortBy(m.ExtensionRange, (*descriptorpb.DescriptorProto_ExtensionRange).GetStart)
	slices.Sort(m.ReservedName)
	sortBy(m.NestedType, func(nested *descriptorpb.DescriptorProto) string {
		if nested.GetOptions().GetMapEntry() { // stands wherever its field is printed
			return nested.GetName()
		}
		return ""
	})
	normalizeTypes(m.NestedType, m.EnumType)
}

func sortBy[T any, K cmp.Ordered](list []T, key func(T) K) {
	slices.SortStableFunc(list, func(a, b T) int { return cmp.Compare(key(a), key(b)) })
}
