package protobuf

import (
	"slices"

	"github.com/bufbuild/protocompile/walk"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

// dropCustomOptions removes the options that name an extension for which keep is
// false, and returns the names of those extensions.
func dropCustomOptions(file *descriptorpb.FileDescriptorProto, keep func(extension string) bool) (dropped []string) {
	unwanted := func(part *descriptorpb.UninterpretedOption_NamePart) bool {
		if !part.GetIsExtension() || keep(part.GetNamePart()) {
			return false
		}
		dropped = append(dropped, part.GetNamePart())
		return true
	}
	dropCustom := func(options proto.Message) { dropOptions(options, unwanted) }
	dropCustom(file.GetOptions())
	_ = walk.DescriptorProtos(file, func(_ protoreflect.FullName, m proto.Message) error {
		switch d := m.(type) {
		case *descriptorpb.DescriptorProto:
			dropCustom(d.GetOptions())
			for _, r := range d.GetExtensionRange() {
				dropCustom(r.GetOptions())
			}
		case *descriptorpb.FieldDescriptorProto:
			dropCustom(d.GetOptions())
		case *descriptorpb.OneofDescriptorProto:
			dropCustom(d.GetOptions())
		case *descriptorpb.EnumDescriptorProto:
			dropCustom(d.GetOptions())
		case *descriptorpb.EnumValueDescriptorProto:
			dropCustom(d.GetOptions())
		case *descriptorpb.ServiceDescriptorProto:
			dropCustom(d.GetOptions())
		case *descriptorpb.MethodDescriptorProto:
			dropCustom(d.GetOptions())
		}
		return nil
	})
	slices.Sort(dropped)
	return slices.Compact(dropped)
}

// dropOptions removes the options of one element that have an unwanted part in
// their name; options may be nil.
func dropOptions(options proto.Message, unwanted func(*descriptorpb.UninterpretedOption_NamePart) bool) {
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
		if o, ok := v.Message().Interface().(*descriptorpb.UninterpretedOption); !ok || !slices.ContainsFunc(o.GetName(), unwanted) {
			list.Set(kept, v)
			kept++
		}
	}
	list.Truncate(kept)
}
