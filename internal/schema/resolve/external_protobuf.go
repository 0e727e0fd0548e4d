package resolve

import (
	"errors"
	"path"
	"regexp"
	"slices"

	"github.com/evctl/evctl/internal/schema/discover"
)

// An UnknownType is a Protobuf type that a missing import may declare.
type UnknownType struct {
	Name    string   // as written, without a leading dot
	Imports []string // the likeliest of the missing imports
	Fits    bool     // their paths spell the type's package or name
	IsLocal bool     // the name starts with a package or a message that the file knows
}

// admitProtoTypes makes the types of external imports opaque. The compiler reports a file
// only after its imports compile, so this takes several rounds.
func (c *closure) admitProtoTypes() {
	if !c.Partial || c.scope.Admits == nil {
		return
	}
	schema := *c.schema
	schema.Refs = c.Refs
	for {
		schema.Opaque = slices.Clone(c.Opaque)
		for _, t := range c.resolver.Parsers.UnknownProtoTypes(c.ctx, &schema) {
			for _, file := range t.Imports {
				c.admitProtoType(t, file)
			}
		}
		if len(c.Opaque) == len(schema.Opaque) {
			return
		}
	}
}

// admitProtoType judges a type by its import. If the import's path says nothing about the
// type, the type is judged by its own name.
func (c *closure) admitProtoType(t UnknownType, file string) {
	if !errors.Is(c.importErrors[file], ErrNoImport) {
		return
	}
	isBuiltIn := path.Dir(file) == "google/protobuf"
	origin, admitted := c.admit(External{Name: file, MayBeTypo: isBuiltIn}, c.importErrors[file])
	if admitted && !t.Fits {
		_, admitted = c.admit(External{Name: t.Name, Import: file, MayBeTypo: t.IsLocal}, nil)
	}
	if admitted {
		c.addOpaque(t.Name)
	}
	for i, p := range c.Problems {
		if p.Name == file {
			c.Problems[i].Origin = origin
		}
	}
}

// DeclaresProto reports whether a file with an import path declares the last element of a type's name.
func (r *Resolver) DeclaresProto(importPath, name string) bool {
	_, short := split(name)
	declaration := regexp.MustCompile(`\b(message|enum)\s+` + regexp.QuoteMeta(short) + `\b`)
	return slices.ContainsFunc(r.ProtosEndingIn(importPath), func(file string) bool {
		d := r.Document(file)
		return d.Err == nil && declaration.Match(d.Schema.Text)
	})
}

// submoduleOfImport returns the absent submodule that an import path names, or nil. A root
// inside a submodule does not count, since every typo would lead there.
func (c *closure) submoduleOfImport(name string, roots []string) *discover.SubmoduleError {
	for _, root := range append(roots, ".") {
		absent := discover.AbsentSubmodule(c.resolver.Files, path.Join(root, name))
		if absent != nil && !Within(root+"/", []string{absent.Folder}) {
			return absent
		}
	}
	return nil
}
