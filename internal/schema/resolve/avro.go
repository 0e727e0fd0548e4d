package resolve

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/opaque"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// avro finds the documents that declare the named types a schema uses. Keys
// are full names. The parser tells one unknown name at a time.
func (c *closure) avro() {
	schema := *c.schema
	schema.Refs = c.Refs
	schema.Opaque = nil
	schema.Text, _ = jsondoc.KeepLast(schema.Text) // see parsePublished
	for {
		unknown, found := c.resolver.Parsers.UnknownAvroType(&schema)
		if !found {
			return // what else is wrong, the engines say
		}
		target, err := c.byName(evctl.Avro, unknown.Name, c.schema, func() evctl.Position { return unknown.Position }, true)
		var origin string
		if target == nil && err == nil {
			err = c.whyUndeclared(unknown.Name)
			var admitted bool
			outside := External{Name: unknown.Name, MayBeTypo: c.inOwnNamespace(unknown.Name)}
			if origin, admitted = c.admit(outside, err); admitted {
				schema.Opaque = c.Opaque
				continue
			}
		}
		if err == nil {
			if _, isNew := c.add(unknown.Name, target); isNew {
				continue
			}
			err = fmt.Errorf("is not declared by %s alone", target.File)
		}
		at := &evctl.Schema{SchemaRef: c.schema.SchemaRef, File: unknown.Position.File}
		c.unresolved(at, Problem{unknown, err, origin})
		return
	}
}

// whyUndeclared explains a type that no schema declares. The type lies in a submodule if an
// AsyncAPI document names its file there, or if an imported file there has the type's name.
func (c *closure) whyUndeclared(name string) error {
	_, short := split(name)
	files := slices.DeleteFunc(c.imported(), func(file string) bool {
		stem, _, _ := strings.Cut(path.Base(file), ".")
		return !strings.EqualFold(stem, short)
	})
	if file, isFile := strings.CutPrefix(name, opaque.FilePrefix); isFile {
		files = append(files, file)
	}
	for _, file := range files {
		if absent := discover.AbsentSubmodule(c.resolver.Files, file); absent != nil {
			return absent
		}
	}
	return errors.New("no other schema declares this type")
}

// inOwnNamespace reports whether the schema declares a type in the namespace of a name.
func (c *closure) inOwnNamespace(name string) bool {
	namespace, _ := split(name)
	return slices.ContainsFunc(c.resolver.Parsers.DeclaredAvroTypes(c.schema), func(declared string) bool {
		own, _ := split(declared)
		return own == namespace
	})
}

// imported returns the files that the schema and its references import with Avro IDL
// import statements.
func (c *closure) imported() []string {
	var files []string
	for _, s := range append(slices.Collect(maps.Values(c.Refs)), c.schema) {
		for _, name := range c.resolver.Parsers.Imports(s) {
			files = append(files, path.Join(path.Dir(s.File), name))
		}
	}
	return files
}
