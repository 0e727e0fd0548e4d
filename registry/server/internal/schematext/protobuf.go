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

// AsSent returns a Protobuf schema as a .proto text with the message indexes that its sender
// writes, and any other schema as it is. A Java client that asks for normalization skips the
// entries of maps when it counts.
func AsSent(ctx context.Context, s *evctl.Schema, normalizes bool) (*evctl.Schema, error) {
	if s.Format != evctl.Protobuf {
		return s, nil
	}
	if IsDescriptor(string(s.Text)) {
		return asText(ctx, new(protobuf.Compiler), s)
	}
	text := bytes.TrimPrefix(s.Text, []byte("\uFEFF"))
	if normalizes {
		text = protobuf.EntriesLast(text)
	}
	return withText(s, string(text)), nil
}

// IsDescriptor reports whether a Protobuf schema is in base64, as a FileDescriptorProto is sent.
// A declaration of a .proto file has characters that base64 lacks.
func IsDescriptor(text string) bool {
	_, err := base64.StdEncoding.DecodeString(strings.TrimSpace(text))
	return err == nil
}

// BesideMap returns the first of [protobuf.File.BesideMaps], or "".
func BesideMap(ctx context.Context, s *evctl.Schema) (string, error) {
	file, err := compile(ctx, new(protobuf.Compiler), s)
	if err != nil {
		return "", err
	}
	for _, m := range file.BesideMaps() {
		return string(m.FullName()), nil
	}
	return "", nil
}

// canonicalProtobuf prints the descriptor of a schema, so that a .proto file and the
// descriptor that a serializer sends for it have one print.
func canonicalProtobuf(ctx context.Context, s *evctl.Schema, normalize bool) (string, error) {
	var compiler protobuf.Compiler
	file, err := compile(ctx, &compiler, s)
	if err != nil || file.UnknownOptions() != "" { // a print would lack them
		return string(s.Text), err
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
func reprint(ctx context.Context, c *protobuf.Compiler, s *evctl.Schema, file *protobuf.File, normalize bool) (string, *protobuf.File, error) {
	d := protodesc.ToFileDescriptorProto(file.FileDescriptor)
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
	file, err := compile(ctx, &compiler, s)
	if err != nil {
		return "", err
	}
	return base64.StdEncoding.EncodeToString(marshal(file)), nil
}

// marshal returns the FileDescriptorProto of a file, under the name that clients expect.
func marshal(file *protobuf.File) []byte {
	d := protobuf.ToProto(file.FileDescriptor)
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
func compile(ctx context.Context, c *protobuf.Compiler, s *evctl.Schema) (*protobuf.File, error) {
	for _, path := range protobuf.Imports(s.Text) {
		if s.Refs[path] == nil && !protobuf.Resolves(path) {
			return nil, invalid("import %q is neither a reference nor a bundled file (google/protobuf, google/type, confluent)", path)
		}
	}
	file, err := c.Compile(ctx, s)
	if _, ok := errors.AsType[*protobuf.SyntaxError](err); ok {
		return nil, invalidError{err}
	} else if err != nil {
		return nil, err
	}
	return file, nil
}

// asText prints a base64 FileDescriptorProto.
func asText(ctx context.Context, c *protobuf.Compiler, s *evctl.Schema) (*evctl.Schema, error) {
	data, _ := base64.StdEncoding.DecodeString(strings.TrimSpace(string(s.Text)))
	if len(data) == 0 {
		return nil, invalid("the schema is empty")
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
	declareEntries(d.MessageType)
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
