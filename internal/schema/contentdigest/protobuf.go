package contentdigest

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// protobufSpeller reads paths of the forms /TYPE and /TYPE/MEMBER.
func protobufSpeller(ctx context.Context, compiler *protobuf.Compiler, s *evctl.Schema) (func(Place) []byte, error) {
	file, err := compiler.CompilePublished(ctx, s)
	if err != nil {
		return nil, err
	}
	used := protobufUsers(file)
	return func(p Place) []byte {
		w := protobufSpelling{seen: map[protoreflect.FullName]bool{}}
		name, member, _ := strings.Cut(strings.TrimPrefix(p.Path, "/"), "/")
		if member == "" {
			member = p.Member
		}
		switch d := file.Anywhere(protoreflect.FullName(name)); {
		case d == nil:
			w.spell(file.FileDescriptor)
		case member == "":
			w.spell(d)
		default:
			w.spell(memberOf(d, protoreflect.Name(member)))
		}
		used.print(&w, name)
		return w.Bytes()
	}, nil
}

func protobufUsers(file *protobuf.File) users {
	used, seen := users{}, map[protoreflect.FullName]bool{}
	for queue := protobuf.Ranked(file.Messages()); len(queue) > 0; queue = queue[1:] {
		m := queue[0]
		if seen[m.FullName()] {
			continue
		}
		seen[m.FullName()] = true
		for i := range m.Fields().Len() {
			field := m.Fields().Get(i)
			var held protoreflect.Descriptor = field.Enum()
			if field.Message() != nil {
				held, queue = field.Message(), append(queue, field.Message())
			}
			if held != nil {
				name := string(held.FullName())
				used[name] = append(used[name], user{string(m.FullName()), string(field.Name())})
			}
		}
	}
	return used
}

// memberOf returns nil for a member that was removed.
func memberOf(d protoreflect.Descriptor, name protoreflect.Name) protoreflect.Descriptor {
	switch d := d.(type) {
	case protoreflect.MessageDescriptor:
		if oneof := d.Oneofs().ByName(name); oneof != nil {
			return oneof
		}
		return d.Fields().ByName(name)
	case protoreflect.EnumDescriptor:
		return d.Values().ByName(name)
	case protoreflect.ServiceDescriptor:
		return d.Methods().ByName(name)
	}
	return d
}

type protobufSpelling struct {
	bytes.Buffer
	seen map[protoreflect.FullName]bool
}

func (w *protobufSpelling) spell(d protoreflect.Descriptor) {
	if d == nil {
		return
	}
	fmt.Fprintf(w, "(%s", d.FullName())
	defer w.WriteByte(')')
	if w.seen[d.FullName()] {
		return
	}
	w.seen[d.FullName()] = true
	switch d := d.(type) {
	case protoreflect.FileDescriptor:
		fmt.Fprintf(w, " %q", protobuf.CodeOptions(d))
		for _, m := range protobuf.Ranked(d.Messages()) { // in order, since a framed event has the index
			w.spell(m)
			spellAll(w, m.Enums())
		}
		spellAll(w, d.Enums())
		spellAll(w, d.Extensions())
		spellAll(w, d.Services())
	case protoreflect.MessageDescriptor:
		fmt.Fprintf(w, " %t", protobuf.LegacyJSON(d))
		spellAll(w, d.Fields())
	case protoreflect.OneofDescriptor:
		spellAll(w, d.Fields())
	case protoreflect.FieldDescriptor:
		w.field(d)
	case protoreflect.EnumDescriptor:
		fmt.Fprintf(w, " %t", d.IsClosed())
		spellAll(w, d.Values())
	case protoreflect.EnumValueDescriptor:
		fmt.Fprintf(w, " %d", d.Number())
	case protoreflect.ServiceDescriptor:
		spellAll(w, d.Methods())
	case protoreflect.MethodDescriptor:
		fmt.Fprintf(w, " %s %t %s %t %q", d.Input().FullName(), d.IsStreamingClient(), d.Output().FullName(), d.IsStreamingServer(), protobuf.Idempotency(d))
	}
}

func (w *protobufSpelling) field(d protoreflect.FieldDescriptor) {
	w.WriteString(protobuf.SpellField(d))
	w.spell(d.Message())
	w.spell(d.Enum())
}

// spellAll prints a list by name, since the order of declarations does not change an event.
func spellAll[D protoreflect.Descriptor](w *protobufSpelling, list interface {
	Len() int
	Get(int) D
}) {
	sorted := make([]D, list.Len())
	for i := range sorted {
		sorted[i] = list.Get(i)
	}
	slices.SortFunc(sorted, func(a, b D) int { return strings.Compare(string(a.Name()), string(b.Name())) })
	for _, d := range sorted {
		w.spell(d)
	}
}
