package protobuf

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/bufbuild/protocompile/walk"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/evctl/evctl"
)

// stubPrefix starts the path of a generated file that declares opaque types as empty messages.
const stubPrefix = "#opaque/"

// IsOpaque reports whether a type, which may be nil, stands for one of evctl.Schema.Opaque.
func IsOpaque(d protoreflect.Descriptor) bool {
	return d != nil && strings.HasPrefix(d.ParentFile().Path(), stubPrefix)
}

// An UnknownType is a type that a missing import may declare.
type UnknownType struct {
	Name    string   // as written, without a leading dot
	Imports []string // the likeliest of the missing imports
	Fits    bool     // their paths spell the type's package or name
	IsLocal bool     // the name starts with a package or a message that the file knows
}

// UnknownTypes returns the unknown types of the files whose supplied imports compile.
func (c *Compiler) UnknownTypes(ctx context.Context, s *evctl.Schema) (types []UnknownType) {
	l := newLoader(c, s, published)
	_, _ = l.load(ctx, l.root, published) // Compile reports the error
	for _, name := range slices.Sorted(maps.Keys(l.units)) {
		types = append(types, l.units[name].unknown...)
	}
	return types
}

// OpaqueTypes returns the imports among s.Opaque, and all types that are unknown without them.
func OpaqueTypes(ctx context.Context, s evctl.Schema) []string {
	var compiler Compiler
	s.Opaque = slices.DeleteFunc(slices.Clone(s.Opaque), isTypeName)
	for known := -1; known < len(s.Opaque); {
		known = len(s.Opaque)
		for _, t := range compiler.UnknownTypes(ctx, &s) {
			if !slices.Contains(s.Opaque, t.Name) {
				s.Opaque = append(s.Opaque, t.Name)
			}
		}
	}
	return s.Opaque
}

func isTypeName(name string) bool {
	return !strings.HasSuffix(name, ".proto") && protoreflect.FullName(name).IsValid()
}

// describeUnknown says which of the unit's missing imports may declare a type.
func (u *unit) describeUnknown(name string, file *descriptorpb.FileDescriptorProto) UnknownType {
	t := UnknownType{Name: strings.TrimPrefix(name, ".")}
	candidates := slices.DeleteFunc(slices.Clone(u.missing), func(m missingImport) bool { return !fits(m.path, t.Name) })
	if t.Fits = len(candidates) > 0; !t.Fits {
		candidates = u.missing
	}
	for _, m := range likeliestImports(candidates, name, u.dropped) {
		t.Imports = append(t.Imports, m.path)
	}
	known := []string{file.GetPackage(), "google.protobuf"}
	for _, dep := range u.imports {
		if !IsOpaque(dep.file) {
			known = append(known, string(dep.file.Package()))
		}
	}
	pkg, _ := splitType(t.Name)
	t.IsLocal = pkg == "" || slices.ContainsFunc(known, func(other string) bool { return strings.HasSuffix("."+other, "."+pkg) })
	return t
}

// fits reports whether an import's folder ends in a type's package, or its file is named after an unqualified type.
func fits(file, typeName string) bool {
	pkg, messages := splitType(typeName)
	if pkg == "" {
		return sharedWords(path.Base(file), messages[0]) > 0
	}
	folder := strings.NewReplacer("/", ".", "-", "_").Replace(path.Dir(file))
	return strings.HasSuffix("."+folder, "."+pkg)
}

// splitType divides a name at its first capitalized element, or else at its last.
func splitType(name string) (pkg string, messages []string) {
	parts := strings.Split(name, ".")
	at := slices.IndexFunc(parts, func(part string) bool { return strings.IndexFunc(part, unicode.IsUpper) == 0 })
	if at < 0 {
		at = len(parts) - 1
	}
	return strings.Join(parts[:at], "."), parts[at:]
}

// A stubScope holds the messages of a package, or the nested ones of a message.
type stubScope map[string]stubScope

func (s stubScope) String() string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(s)) {
		fmt.Fprintf(&text, "message %s {\nextensions 1 to max;\n%s}\n", name, s[name].String())
	}
	return text.String()
}

// stubsFor returns a file for each package of the opaque types, by path.
func stubsFor(opaque []string) map[string]*evctl.Schema {
	packages := stubScope{}
	for _, name := range opaque {
		if !isTypeName(name) {
			continue
		}
		pkg, messages := splitType(name)
		scope := packages
		for _, part := range append([]string{pkg}, messages...) {
			if scope[part] == nil {
				scope[part] = stubScope{}
			}
			scope = scope[part]
		}
	}
	stubs := map[string]*evctl.Schema{}
	for pkg, messages := range packages {
		text := "syntax = \"proto2\";\n"
		if pkg != "" {
			text += "package " + pkg + ";\n"
		}
		stubs[stubPrefix+pkg] = &evctl.Schema{Format: evctl.Protobuf, Text: []byte(text + messages.String())}
	}
	return stubs
}

// addStubs lets a file that sees an opaque import use the opaque types.
func (l *loader) addStubs(ctx context.Context, j *job) error {
	for _, dep := range j.imports {
		if dep.missing && slices.Contains(l.schema.Opaque, dep.path) || dep.unit != nil && dep.unit.public {
			j.opaque = l.schema.Opaque
		}
	}
	if j.opaque == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(l.stubs)) {
		dep, err := l.dependency(ctx, name)
		if err != nil {
			return err
		}
		j.imports = append(j.imports, dep)
		j.implied = append(j.implied, name)
	}
	return nil
}

// dropEnumOptions removes the options that an opaque enum may have, and the message in its place may not.
func dropEnumOptions(file *descriptorpb.FileDescriptorProto, opaque []string) {
	_ = walk.DescriptorProtos(file, func(_ protoreflect.FullName, m proto.Message) error {
		field, ok := m.(*descriptorpb.FieldDescriptorProto)
		if ok && slices.Contains(opaque, strings.TrimPrefix(field.GetTypeName(), ".")) {
			dropOptions(field.GetOptions(), func(o *descriptorpb.UninterpretedOption) bool {
				return slices.Contains([]string{"default", "packed", "features"}, o.GetName()[0].GetNamePart())
			})
		}
		return nil
	})
}
