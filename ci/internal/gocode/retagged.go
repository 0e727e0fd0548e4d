package gocode

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
)

// A jsonPart is a piece of Go source that decides how a type is encoded: a field of a struct,
// the definition of another type, or a method that encoding/json calls.
type jsonPart struct {
	folder, owner, text string // the owner is PACKAGE.NAME
	alias               bool   // no payload shows the owner's name
	tagKey              string // of a field: json or avro
	untagged            bool   // no field of the struct has a tag with that key
}

// retagged returns the parts that only one side of the change has, each with its file.
func (l linter) retagged() map[jsonPart]string {
	now, before := l.jsonParts(l.Change.Head.Files), l.jsonParts(l.Change.Ancestor.Files)
	for part, file := range before {
		if _, kept := now[part]; kept {
			delete(now, part)
		} else {
			now[part] = file
		}
	}
	// A new definition alters no payload until a field has the type.
	maps.DeleteFunc(now, func(part jsonPart, _ string) bool { return before[part] == "" && strings.HasPrefix(part.text, "type ") })
	return now
}

// jsonParts returns the parts in one side's changed files.
func (l linter) jsonParts(files fs.FS) map[jsonPart]string {
	parts := map[jsonPart]string{}
	for _, name := range slices.Sorted(maps.Keys(l.Change.Paths)) {
		if !change.IsCode(name) {
			continue
		}
		text := string(discover.ReadText(files, name))
		file, _ := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution) // lint reports syntax errors
		owner := ""
		add := func(part jsonPart) {
			part.folder, part.owner = path.Dir(name), file.Name.Name+"."+owner
			parts[part] = name
		}
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.FuncDecl:
				owner = ""
				if n.Recv.NumFields() == 1 && n.Body != nil && slices.Contains([]string{"MarshalJSON", "UnmarshalJSON", "MarshalText", "UnmarshalText"}, n.Name.Name) {
					owner, _, _ = strings.Cut(strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*"), "[")
					add(jsonPart{text: text[n.Pos()-file.FileStart : min(int(n.End()-file.FileStart), len(text))]})
				}
			case *ast.TypeSpec:
				owner = n.Name.Name
				switch n.Type.(type) {
				case *ast.StructType, *ast.InterfaceType, *ast.FuncType, *ast.ChanType:
				default:
					add(jsonPart{text: "type " + types.ExprString(n.Type), alias: n.Assign.IsValid()})
				}
			case *ast.StructType:
				for _, key := range []string{"json", "avro"} {
					for _, field := range encodedFields(n, key) {
						add(jsonPart{text: "field " + field, tagKey: key, untagged: !hasTag(n, key)})
					}
				}
			}
		}
	}
	return parts
}

// hasTag reports whether a field of a struct has a tag with a key.
func hasTag(s *ast.StructType, key string) bool {
	return slices.ContainsFunc(s.Fields.List, func(f *ast.Field) bool { return tagOf(f, key) != "" })
}

func tagOf(f *ast.Field, key string) string {
	if f.Tag == nil {
		return ""
	}
	return reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get(key)
}

// encodedFields describes the fields of a struct as the tags with a key encode them.
func encodedFields(s *ast.StructType, key string) (fields []string) {
	for _, f := range s.Fields.List {
		tag := tagOf(f, key)
		if tag == "-" {
			continue
		}
		name, options, _ := strings.Cut(tag, ",")
		rest := " " + types.ExprString(f.Type) + " " + options
		if f.Names == nil {
			fields = append(fields, name+rest)
		}
		for _, id := range f.Names {
			if id.IsExported() {
				fields = append(fields, cmp.Or(name, id.Name)+rest)
			}
		}
	}
	return fields
}

// changedType returns a changed part that may alter a payload's JSON: a part in a file that declares a field
// of the payload, a part of one of its named types or, if some type is not known, any part.
// Nothing has checked such an edit, so the edit brings a new doubt under the fingerprint of the old doubt.
func (l linter) changedType(p codefacts.Payload, retagged func() map[jsonPart]string) (at evctl.Related, ok bool) {
	fields, names, complete := p.Parts()
	retaggedFiles := slices.Collect(maps.Values(retagged()))
	for _, f := range fields {
		if slices.Contains(retaggedFiles, f.Position.File) {
			return evctl.Related{Position: f.Position, Message: "the payload's type, in a changed file"}, true
		}
	}
	var files []string
	for part, file := range retagged() {
		mayBeInPayload := !complete || part.alias || slices.Contains(names, part.owner)
		if mayBeInPayload && !part.untagged { // most structs without tags are never encoded
			files = append(files, file)
		}
	}
	if files == nil {
		return at, false
	}
	return evctl.Related{Position: evctl.Position{File: slices.Min(files)}, Message: "the JSON of a type was changed in this file"}, true
}

// editedField returns a field of a payload's type that stands in a changed file.
func (l linter) editedField(p codefacts.Payload) (at evctl.Position, ok bool) {
	fields, _, _ := p.Parts()
	for _, f := range fields {
		if f.Position.File != "" && l.Change.Paths[f.Position.File] {
			return f.Position, true
		}
	}
	return at, false
}
