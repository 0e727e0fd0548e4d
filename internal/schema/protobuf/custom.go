package protobuf

import (
	"slices"
	"strings"

	"github.com/bufbuild/protocompile/walk"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

// dropUnknownOptions removes the options that name an extension which is not declared, or a
// field that descriptor.proto lacks, and returns those names.
func dropUnknownOptions(file *descriptorpb.FileDescriptorProto, extensions func() map[protoreflect.FullName]bool) (dropped []string) {
	scope := protoreflect.FullName(file.GetPackage())
	drop := func(options proto.Message) {
		dropOptions(options, func(o *descriptorpb.UninterpretedOption) bool {
			for i, part := range o.GetName() {
				name := part.GetNamePart()
				known := i > 0 || name == "default" || name == "json_name" || options.ProtoReflect().Descriptor().Fields().ByName(protoreflect.Name(name)) != nil
				if part.GetIsExtension() {
					var full string
					full, known = qualify(name, scope, extensions())
					part.NamePart = &full
				}
				if !known {
					dropped = append(dropped, name)
					return true
				}
			}
			return false
		})
	}
	drop(file.GetOptions())
	_ = walk.DescriptorProtos(file, func(name protoreflect.FullName, m proto.Message) error {
		scope = name
		switch d := m.(type) {
		case *descriptorpb.DescriptorProto:
			drop(d.GetOptions())
			for _, r := range d.GetExtensionRange() {
				drop(r.GetOptions())
			}
		case *descriptorpb.FieldDescriptorProto:
			drop(d.GetOptions())
		case *descriptorpb.OneofDescriptorProto:
			drop(d.GetOptions())
		case *descriptorpb.EnumDescriptorProto:
			drop(d.GetOptions())
		case *descriptorpb.EnumValueDescriptorProto:
			drop(d.GetOptions())
		case *descriptorpb.ServiceDescriptorProto:
			drop(d.GetOptions())
		case *descriptorpb.MethodDescriptorProto:
			drop(d.GetOptions())
		}
		return nil
	})
	slices.Sort(dropped)
	return slices.Compact(dropped)
}

// qualify returns the innermost extension that a name can mean. Unlike protoc, and like Confluent,
// it looks past a scope that has only the first part of the name, as io.confluent has of confluent.field_meta.
func qualify(name string, scope protoreflect.FullName, extensions map[protoreflect.FullName]bool) (string, bool) {
	for ; scope != "" && len(extensions) > 0; scope = scope.Parent() {
		if full := string(scope) + "." + name; extensions[protoreflect.FullName(full)] {
			return "." + full, true
		}
	}
	name = strings.TrimPrefix(name, ".")
	return "." + name, extensions[protoreflect.FullName(name)]
}

// dropOptions removes the unwanted options of one element; options may be nil.
func dropOptions(options proto.Message, unwanted func(*descriptorpb.UninterpretedOption) bool) {
	m := options.ProtoReflect()
	if !m.IsValid() {
		return
	}
	fd := m.Descriptor().Fields().ByName("uninterpreted_option")
	if !m.Has(fd) {
		return
	}
	list := m.Mutable(fd).List()
	kept := 0
	for i := range list.Len() {
		v := list.Get(i)
		if o, ok := v.Message().Interface().(*descriptorpb.UninterpretedOption); !ok || !unwanted(o) {
			list.Set(kept, v)
			kept++
		}
	}
	list.Truncate(kept)
}
