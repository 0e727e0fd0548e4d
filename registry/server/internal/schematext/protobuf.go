package schematext

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"github.com/jhump/protoreflect/v2/protoprint"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// canonicalProtobuf prints the descriptor of a schema, so that a .proto file and the
// descriptor that a serializer sends for it have one text. Comments are dropped.
func canonicalProtobuf(ctx context.Context, s *evctl.Schema, normalize bool) (string, error) {
	var compiler protobuf.Compiler
	s, err := asText(ctx, &compiler, s)
	if err != nil {
		return "", err
	}
	file, err := compile(ctx, &compiler, s)
	if err != nil {
		return "", err
	}
	text, printed, err := reprint(ctx, &compiler, s, file, false)
	if err == nil && !bytes.Equal(marshal(printed), marshal(file)) {
		err = ErrInvalid
	} else if err == nil && normalize {
		text, _, err = reprint(ctx, &compiler, s, file, true)
	}
	if errors.Is(err, ErrInvalid) { // the schema is valid, but the printer cannot express it
		return string(s.Text), nil
	}
	return text, err
}

// reprint prints the compiled file of a schema, and compiles the print.
func reprint(ctx context.Context, c *protobuf.Compiler, s *evctl.Schema, file protoreflect.FileDescriptor, normalize bool) (string, protoreflect.FileDescriptor, error) {
	d := protodesc.ToFileDescriptorProto(file)
	if normalize {
		normalizeFile(d)
	}
	text, err := printFile(d, file)
	if err != nil {
		return "", nil, err
	}
	printed, err := compile(ctx, c, withText(s, text))
	return text, printed, err
}

// serialized returns a schema as a base64 FileDescriptorProto.
func serialized(ctx context.Context, s *evctl.Schema) (string, error) {
	var compiler protobuf.Compiler
	s, err := asText(ctx, &compiler, s)
	if err != nil {
		return "", err
	}
	file, err := compile(ctx, &compiler, s)
	if err != nil {
		return "", err
	}
	return base64.StdEncoding.EncodeToString(marshal(file)), nil
}

// marshal returns the FileDescriptorProto of a file, under the name that clients expect.
func marshal(file protoreflect.FileDescriptor) []byte {
	d := protobuf.ToProto(file)
	d.Name = new("default")
	data, _ := proto.MarshalOptions{Deterministic: true, AllowPartial: true}.Marshal(d) // the compiler has checked its strings
	return data
}

func withText(s *evctl.Schema, text string) *evctl.Schema {
	changed := *s
	changed.Text = []byte(text)
	return &changed
}

// compile refuses a missing import, which the compiler would drop with the options that need it.
func compile(ctx context.Context, c *protobuf.Compiler, s *evctl.Schema) (protoreflect.FileDescriptor, error) {
	for _, path := range protobuf.Imports(s.Text) {
		if s.Refs[path] == nil && !protobuf.Bundled(path) {
			return nil, invalid("import %q is neither a reference nor a bundled file (google/protobuf, google/type, confluent)", path)
		}
	}
	file, err := c.Compile(ctx, s)
	if _, ok := errors.AsType[*protobuf.SyntaxError](err); ok {
		return nil, invalidError{err}
	} else if err != nil {
		return nil, err
	}
	return file.FileDescriptor, nil
}

// asText prints a schema that is a base64 FileDescriptorProto, and returns any other as it is.
// A declaration of a .proto file has characters that base64 lacks.
func asText(ctx context.Context, c *protobuf.Compiler, s *evctl.Schema) (*evctl.Schema, error) {
	encoded := strings.TrimSpace(string(s.Text))
	if encoded == "" {
		return nil, invalid("the schema is empty")
	}
	data, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return s, nil
	}
	d := new(descriptorpb.FileDescriptorProto)
	options := proto.UnmarshalOptions{RecursionLimit: protobuf.MaxDepth, Resolver: new(protoregistry.Types)}
	if options.Unmarshal(data, d) != nil || d.Name == nil && len(d.MessageType)+len(d.EnumType) == 0 {
		return nil, invalid("the text is neither a .proto file nor a base64 FileDescriptorProto of at most %d levels", protobuf.MaxDepth)
	}
	imports := []byte(`syntax = "proto3";`)
	for _, path := range d.Dependency {
		imports = fmt.Appendf(imports, "\nimport %q;", path)
	}
	importer, err := compile(ctx, c, withText(s, string(imports)))
	if err != nil {
		return nil, err
	}
	text, err := printFile(d, importer)
	return withText(s, text), err
}

// printFile prints a descriptor, which it changes. Importer has the same imports.
func printFile(d *descriptorpb.FileDescriptorProto, importer protoreflect.FileDescriptor) (text string, err error) {
	defer func() {
		if p := recover(); p != nil { // the printer trusts its input
			err = invalid("the descriptor cannot be printed: %v", p)
		}
	}()
	files := new(protoregistry.Files)
	if err := registerImports(files, importer); err != nil {
		return "", invalidError{protobuf.Plain(err)}
	}
	d.Name, d.SourceCodeInfo = new(importer.Path()), layout(d)
	file, err := protodesc.NewFile(d, files)
	if err != nil {
		return "", invalidError{protobuf.Plain(err)}
	}
	if text, err = (&protoprint.Printer{Compact: true}).PrintProtoToString(file); err != nil {
		return "", invalidError{protobuf.Plain(err)}
	}
	return text, nil
}

func registerImports(files *protoregistry.Files, file protoreflect.FileDescriptor) error {
	for i := range file.Imports().Len() {
		imported := file.Imports().Get(i).FileDescriptor
		if _, err := files.FindFileByPath(imported.Path()); err == nil {
			continue
		}
		if err := errors.Join(registerImports(files, imported), files.RegisterFile(imported)); err != nil {
			return err
		}
	}
	return nil
}
