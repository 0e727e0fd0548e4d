package protobuf

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile/ast"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/walk"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

// takeEntries returns the messages with the option map_entry, and removes the option, which the
// compiler refuses. Confluent's Java client prints a map as a repeated field of such a message.
func takeEntries(file *ast.FileNode) map[ast.Node]bool {
	entries := map[ast.Node]bool{}
	_ = ast.Walk(file, &ast.SimpleVisitor{DoVisitMessageNode: func(m *ast.MessageNode) error {
		m.Decls = slices.DeleteFunc(m.Decls, func(decl ast.MessageElement) bool {
			o, ok := decl.(*ast.OptionNode)
			if !ok || o.Name.Parts[0].IsExtension() || o.Name.Parts[0].Value() != "map_entry" {
				return false
			}
			entries[m] = o.Val.Value() == ast.Identifier("true")
			return true
		})
		return nil
	}})
	return entries
}

// restoreMaps turns the declared entries of a linked file into those of maps, each at its index.
// An entry that no map could have stays a message, which has the same encoding.
func restoreMaps(file parser.Result, entries map[ast.Node]bool) {
	if len(entries) == 0 {
		return
	}
	users := map[string][]*descriptorpb.FieldDescriptorProto{} // by the full name of a type
	_ = walk.DescriptorProtos(file.FileDescriptorProto(), func(_ protoreflect.FullName, m proto.Message) error {
		if field, ok := m.(*descriptorpb.FieldDescriptorProto); ok {
			users[field.GetTypeName()] = append(users[field.GetTypeName()], field)
		}
		return nil
	})
	_ = walk.DescriptorProtos(file.FileDescriptorProto(), func(name protoreflect.FullName, m proto.Message) error {
		parent, _ := m.(*descriptorpb.DescriptorProto)
		for _, entry := range parent.GetNestedType() {
			fields := users[fmt.Sprintf(".%s.%s", name, entry.GetName())]
			if !entries[file.Node(entry)] || len(fields) != 1 || !slices.Contains(parent.Field, fields[0]) || !isMap(fields[0], entry) {
				continue
			}
			entry.Name = new(entryName(fields[0].GetName()))
			entry.Options = &descriptorpb.MessageOptions{MapEntry: new(true)}
			fields[0].TypeName = new(fmt.Sprintf(".%s.%s", name, entry.GetName()))
		}
		return nil
	})
}

func isMap(field *descriptorpb.FieldDescriptorProto, entry *descriptorpb.DescriptorProto) bool {
	is := func(i int, name string) bool {
		f := entry.Field[i]
		return f.GetName() == name && int(f.GetNumber()) == i+1 && f.GetLabel() == descriptorpb.FieldDescriptorProto_LABEL_OPTIONAL && f.OneofIndex == nil
	}
	noKeys := []protoreflect.Kind{protoreflect.FloatKind, protoreflect.DoubleKind, protoreflect.BytesKind, protoreflect.MessageKind, protoreflect.EnumKind}
	return field.GetLabel() == descriptorpb.FieldDescriptorProto_LABEL_REPEATED && len(entry.Field) == 2 && is(0, "key") && is(1, "value") &&
		len(entry.NestedType)+len(entry.EnumType) == 0 && !slices.Contains(noKeys, protoreflect.Kind(entry.Field[0].GetType()))
}

// entryName returns the name that protoc gives to the entry of a map field.
func entryName(field string) (name string) {
	for word := range strings.FieldsFuncSeq(field, func(r rune) bool { return r == '_' }) {
		name += strings.ToUpper(word[:1]) + word[1:]
	}
	return name + "Entry"
}

// Indexes lists the index of each message of a text, which the header of a Confluent frame holds.
// Clients count in two ways. The lists are for comparison, and omit the entries of maps.
type Indexes struct {
	Declared  string // counting the declarations of messages, as the Java client does
	Compiled  string // also counting the message that a map or a group implies, as a descriptor does
	MapsFirst bool   // no map follows a nested message of its parent
	Entries   bool   // the text declares the entry of a map
}

// ReadIndexes needs no imports. A text that does not parse has no indexes.
func ReadIndexes(text []byte) Indexes {
	var t tree
	if t.parse("", text); len(t.problems) > 0 {
		return Indexes{}
	}
	return t.indexes()
}

// Indexes returns those of the file's own text.
func (f *File) Indexes() Indexes { return f.root.text.indexes() }

func (t *tree) indexes() Indexes {
	var declared, compiled []byte
	mapsFirst := true
	counts := [][2]int{{}} // of the messages so far in each open scope
	opens := func(n ast.Node) bool {
		_, message := n.(*ast.MessageNode)
		_, group := n.(*ast.GroupNode)
		return message || group
	}
	_ = ast.Walk(t.file, ast.NoOpVisitor{}, ast.WithBefore(func(n ast.Node) error {
		count := &counts[len(counts)-1]
		switch n := n.(type) {
		case *ast.MessageNode:
			if !t.entries[n] {
				declared = fmt.Appendf(declared, "%d %s %d\n", len(counts), n.Name.Val, count[0])
				compiled = fmt.Appendf(compiled, "%d %s %d\n", len(counts), n.Name.Val, count[1])
			}
			count[0]++
			count[1]++
		case *ast.MapFieldNode:
			mapsFirst = mapsFirst && count[0] == 0
			count[1]++
		case *ast.GroupNode:
			count[1]++
		}
		if opens(n) {
			counts = append(counts, [2]int{})
		}
		return nil
	}), ast.WithAfter(func(n ast.Node) error {
		if opens(n) {
			counts = counts[:len(counts)-1]
		}
		return nil
	}))
	return Indexes{string(declared), string(compiled), mapsFirst, len(t.entries) > 0}
}

// BesideMaps returns the messages that are sent as events and whose index depends on the client,
// because a message around them has a map. That holds in any order, since clients print the maps first.
// The events are the named subject, or else the nested messages that no field of the file uses.
func (f *File) BesideMaps() []protoreflect.MessageDescriptor {
	events := Ranked(f.Messages())
	used, hasMap := map[protoreflect.FullName]bool{}, map[protoreflect.FullName]bool{}
	if subject, ok := f.Subject(); ok && f.Named() {
		events = slices.DeleteFunc(events, func(m protoreflect.MessageDescriptor) bool { return m.FullName() != subject.FullName() })
	}
	_ = walk.Descriptors(f, func(d protoreflect.Descriptor) error {
		if field, ok := d.(protoreflect.FieldDescriptor); ok && field.Message() != nil {
			used[field.Message().FullName()] = !f.Named()
			hasMap[d.Parent().FullName()] = hasMap[d.Parent().FullName()] || field.IsMap()
		}
		return nil
	})
	return slices.DeleteFunc(events, func(m protoreflect.MessageDescriptor) bool {
		for parent := m.Parent(); parent != nil; parent = parent.Parent() {
			if hasMap[parent.FullName()] {
				return used[m.FullName()]
			}
		}
		return true
	})
}

// EntriesLast moves the declared entries of maps behind the other nested messages, which then
// have the same indexes whether a client counts the entries or skips them.
func EntriesLast(text []byte) []byte {
	var t tree
	if !bytes.Contains(text, []byte("map_entry")) {
		return text
	} else if t.parse("", text); len(t.problems) > 0 {
		return text
	}
	offset := func(n ast.Node) int { return t.source.original(t.file.NodeInfo(n).Start().Offset) }
	type edit struct {
		from, to int
		text     string
	}
	var edits []edit
	_ = ast.Walk(t.file, &ast.SimpleVisitor{DoVisitMessageNode: func(m *ast.MessageNode) error {
		var before []*ast.MessageNode // entries that precede the next message
		for _, decl := range m.Decls {
			if nested, ok := decl.(*ast.MessageNode); ok && t.entries[nested] {
				before = append(before, nested)
			} else if ok {
				for _, entry := range before {
					from, to, end := offset(entry), offset(entry.CloseBrace)+1, offset(m.CloseBrace)
					edits = append(edits, edit{from, to, ""}, edit{end, end, "  " + string(text[from:to]) + "\n"})
				}
				before = nil
			}
		}
		return nil
	}})
	slices.SortStableFunc(edits, func(a, b edit) int { return a.from - b.from })
	var out []byte
	done := 0
	for _, e := range edits {
		if e.from >= done { // else it is inside an entry that has moved
			out, done = append(append(out, text[done:e.from]...), e.text...), e.to
		}
	}
	return append(out, text[done:]...)
}
