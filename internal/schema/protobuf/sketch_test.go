package protobuf

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/bufbuild/protocompile/walk"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
)

// FuzzSketch holds the sketch of a text that compiles against the compiler's descriptors.
func FuzzSketch(f *testing.F) {
	for _, seed := range []string{
		"\ufeffsyntax = \"proto3\";\r\npackage a.b; // message No {\r\nmessage A { /* } */ map<string, .a.b.A> m = 0x10; oneof o { A . B b = 010; } message B {} }",
		"\ufeffpackage a; message A { optional int32 a = 1; }",
		"\ufeffmessage A { optional int32 a = 1; }",
		`edition = "2023"; message A { reserved x; int32 a = 1 [features.field_presence = IMPLICIT]; } package late;`,
		`message A { required string message = 1 [default = "};", (x) = {a: [1]}]; option (y) = { b {} }; extensions 5 to 9; } enum E { N = -1; }`,
		`syntax = "proto3"; message A {}; service S { rpc One(A) returns (stream A) { option deprecated = true; } rpc Two(A) returns (A); }`,
		`syntax = "proto3"; enum E { extensions = 0; optional = 1; }`,
	} {
		if _, err := Compile(f.Context(), &evctl.Schema{Format: evctl.Protobuf, Text: []byte(seed)}); err != nil {
			f.Fatalf("seed %q: %v", seed, err)
		}
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		sketch, top := ReadSketch(text), TopMessages(text)
		file, err := Compile(t.Context(), &evctl.Schema{Format: evctl.Protobuf, Text: text})
		if err != nil || sketch.Irregular {
			return
		}
		if !slices.Equal(top, sketch.Messages) {
			t.Errorf("top-level messages are %q, and %q in the sketch", top, sketch.Messages)
		}
		var got, want []string
		for _, typ := range sketch.Types {
			got = append(got, typ.Name)
			for _, m := range typ.Members {
				got = append(got, fmt.Sprintln(typ.Name, m.Name, m.Number, m.Label == "repeated", m.Oneof, m.Type[strings.LastIndex(m.Type, ".")+1:]))
			}
		}
		_ = walk.Descriptors(file, func(d protoreflect.Descriptor) error {
			if line := sketchLine(d); line != "" {
				want = append(want, line)
			}
			return nil
		})
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("got  %q\nwant %q", got, want)
		}
	})
}

// sketchLine spells a declaration, or returns "" if a sketch does not list it.
func sketchLine(d protoreflect.Descriptor) string {
	switch d := d.(type) {
	case protoreflect.OneofDescriptor:
		return ""
	case protoreflect.MessageDescriptor:
		if d.IsMapEntry() {
			return ""
		}
	case protoreflect.MethodDescriptor:
		return fmt.Sprintln(d.Parent().FullName(), d.Name(), d.Name(), false, "", "")
	case protoreflect.EnumValueDescriptor:
		return fmt.Sprintln(d.Parent().FullName(), d.Name(), d.Number(), false, "", "")
	case protoreflect.FieldDescriptor:
		if d.IsExtension() || d.ContainingMessage().IsMapEntry() {
			return ""
		}
		value, oneof := d, protoreflect.Name("")
		if o := d.ContainingOneof(); o != nil && !o.IsSynthetic() {
			oneof = o.Name()
		}
		if d.IsMap() {
			value = d.MapValue()
		}
		typ := protoreflect.Name(value.Kind().String())
		if value.Message() != nil {
			typ = value.Message().Name()
		} else if value.Enum() != nil {
			typ = value.Enum().Name()
		}
		return fmt.Sprintln(d.Parent().FullName(), d.Name(), d.Number(), d.IsList(), oneof, typ)
	}
	return string(d.FullName())
}
