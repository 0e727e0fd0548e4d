package delta

import (
	"context"
	"fmt"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

type protobufReader struct {
	*Graph
	prefix string           // the file's package, which names leave out
	byPath map[string]*node // /TYPE and /TYPE/MEMBER
}

func readProtobuf(ctx context.Context, g *Graph, compiler *protobuf.Compiler, s *evctl.Schema) error {
	file, err := compiler.CompilePublished(ctx, s)
	if err != nil {
		return err
	}
	g.root = g.newNode("", "")
	r := protobufReader{g, string(file.Package()) + ".", map[string]*node{"": g.root}}
	for _, m := range protobuf.Ranked(file.Messages()) {
		r.declare(m)
		each(m.Enums(), r.declare)
		each(m.Extensions(), r.declare)
	}
	each(file.Enums(), r.declare)
	each(file.Extensions(), r.declare)
	each(file.Services(), r.declare)
	g.find = func(p Place) *node { return r.byPath[p.Path] }
	return nil
}

func each[D protoreflect.Descriptor](list interface {
	Len() int
	Get(int) D
}, visit func(protoreflect.Descriptor)) {
	for i := range list.Len() {
		visit(list.Get(i))
	}
}

func (r protobufReader) declare(d protoreflect.Descriptor) {
	n := r.read(d)
	r.root.add(n.name, n)
}

// read returns the node of a message, an enum, a service or an extension. d may be nil.
func (r protobufReader) read(d protoreflect.Descriptor) *node {
	if d == nil {
		return nil
	}
	path := "/" + string(d.FullName())
	if known := r.byPath[path]; known != nil {
		return known
	}
	name := strings.TrimPrefix(string(d.FullName()), r.prefix)
	n := r.newNode(name, name)
	r.byPath[path] = n
	r.fill(n, d)
	return n
}

func (r protobufReader) fill(n *node, d protoreflect.Descriptor) {
	addMember := func(m protoreflect.Descriptor) {
		label := string(m.Name())
		if field, ok := m.(protoreflect.FieldDescriptor); ok {
			label = fmt.Sprint(field.Number())
		}
		member := r.addMember(n, label, string(m.Name()))
		r.byPath[fmt.Sprintf("/%s/%s", d.FullName(), m.Name())] = member
		r.fill(member, m)
	}
	switch d := d.(type) {
	case protoreflect.MessageDescriptor:
		n.text += fmt.Sprintf(" message %t", protobuf.LegacyJSON(d))
		each(d.Fields(), addMember)
	case protoreflect.EnumDescriptor:
		n.text += fmt.Sprintf(" enum %t", d.IsClosed())
		each(d.Values(), addMember)
	case protoreflect.ServiceDescriptor:
		each(d.Methods(), addMember)
	case protoreflect.EnumValueDescriptor:
		n.isOptional = !d.Parent().(protoreflect.EnumDescriptor).IsClosed()
		n.text += fmt.Sprintf(" %d", d.Number())
	case protoreflect.MethodDescriptor:
		n.text += fmt.Sprintf(" %s %t %s %t %q", d.Input().Name(), d.IsStreamingClient(), d.Output().Name(), d.IsStreamingServer(), protobuf.Idempotency(d))
	case protoreflect.FieldDescriptor:
		n.isOptional = d.Cardinality() != protoreflect.Required
		n.text += protobuf.SpellField(d)
		n.add("type", r.read(d.Message()))
		n.add("type", r.read(d.Enum()))
	}
}
