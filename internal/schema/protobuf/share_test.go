package protobuf

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
)

// Whatever a Compiler has linked before, each state of an import gives the result of a new Compiler.
func TestSharedLinksChangeNoResult(t *testing.T) {
	roots := []string{
		`syntax = "proto3"; package a.b; import "dep.proto"; message M { T t = 1 [(unit) = "ms"]; }`,
		`syntax = "proto3"; package a.b; import "dep.proto"; message M { map<string, T> t = 1; }`,
		`syntax = "proto2"; package a.b; import "dep.proto"; message M { optional T t = 1 [default = ONE]; }`,
		`syntax = "proto2"; package a.b; import "dep.proto"; message M { optional T.UEntry u = 1; }`,
		`syntax = "proto2"; package a.b; import "dep.proto"; message M {} extend T { optional int32 x = 5; }`,
		`syntax = "proto3"; package a.b; import "dep.proto"; message M {} service S { rpc Get(T) returns (T); }`,
	}
	deps := []string{
		`syntax = "proto3"; package a; message T {}`,
		`syntax = "proto3"; package a; message T { string added = 1; }`,
		`syntax = "proto3"; package a; message T {} message Other {}`,
		`syntax = "proto3"; package a; message T { message UEntry {} }`,
		`syntax = "proto3"; package a; message T { map<string, string> u = 1; }`,
		`syntax = "proto3"; package a; option optimize_for = LITE_RUNTIME; message T {}`,
		`syntax = "proto3"; package a.b; message T {}`,
		`syntax = "proto3"; package a.b; message T {} message M {}`,
		`syntax = "proto3"; package c; message T {}`,
		`syntax = "proto3"; package a; service T {}`,
		`syntax = "proto3"; package a; enum T { ZERO = 0; }`,
		`syntax = "proto3"; package a; enum T { ZERO = 0; ONE = 1; }`,
		`syntax = "proto3"; package a; enum T { ZERO = 0; ONE = 2; }`,
		`syntax = "proto2"; package a; enum T { ZERO = 0; ONE = 1; }`,
		`syntax = "proto2"; package a; enum T { ONE = 1; }`,
		`syntax = "proto2"; package a; message T { extensions 5; }`,
		`syntax = "proto2"; package a; message T { extensions 6; }`,
		`syntax = "proto3"; package a; import public "far.proto";`,
		`syntax = "proto3"; package a; import public "gone.proto";`,
		`syntax = "proto3"; package a;`,
	}
	result := func(c *Compiler, root, dep string) string {
		file, err := c.CompilePublished(t.Context(), &evctl.Schema{File: "m.proto", Text: []byte(root), Refs: map[string]*evctl.Schema{
			"dep.proto": {Text: []byte(dep)},
			"far.proto": {Text: []byte(`syntax = "proto3"; package a; message T { bool far = 1; }`)},
		}})
		if err != nil {
			return err.Error()
		}
		return fields(file, file.Messages().Get(0)) + file.UnknownOptions()
	}
	for _, root := range roots {
		for _, before := range deps {
			for _, dep := range deps {
				var used Compiler
				result(&used, root, before)
				if got, want := result(&used, root, dep), result(new(Compiler), root, dep); got != want {
					t.Errorf("%s\nwith  %s\nafter %s\ngot  %s\nwant %s", root, dep, before, got, want)
				}
			}
		}
	}
}

func fields(file *File, m protoreflect.MessageDescriptor) string {
	var text strings.Builder
	for i := range m.Fields().Len() {
		fd := m.Fields().Get(i)
		fmt.Fprintln(&text, fd.FullName(), fd.Kind(), fd.Default(), file.Position(fd))
		if fd.Message() != nil {
			text.WriteString(string(fd.Message().FullName()) + fields(file, fd.Message()))
		}
	}
	return text.String()
}

func TestALinkIsSharedAcrossEditsOfAnImport(t *testing.T) {
	var c Compiler
	for i, dep := range []string{"message T {}", "message T { string t = 1; } enum Other { NONE = 0; }"} {
		file, err := c.CompilePublished(t.Context(), &evctl.Schema{
			File: "m.proto", Text: []byte(`syntax = "proto3"; import "dep.proto"; message M { T t = 1; }`),
			Refs: map[string]*evctl.Schema{"dep.proto": {Text: []byte(`syntax = "proto3"; ` + dep)}},
		})
		if err != nil {
			t.Fatal(err)
		}
		if shared := file.units["m.proto"].shared; shared != (i > 0) {
			t.Errorf("with %s: shared = %t", dep, shared)
		}
	}
}
