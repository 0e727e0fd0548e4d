package resolve

import (
	"cmp"
	"context"
	"io/fs"
	"path"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
)

// closure collects every document that one schema refers to.
type closure struct {
	Result
	ctx      context.Context
	resolver *Resolver
	scope    Scope
	schema   *evctl.Schema

	importErrors map[string]error // by path: why a Protobuf import does not resolve
}

// add keeps a document under its key, without the references of its own: the
// keys of one schema's Refs hold for all of them.
func (c *closure) add(key string, target *evctl.Schema) (*evctl.Schema, bool) {
	if c.Refs[key] != nil {
		return nil, false
	}
	if len(c.Refs) >= MaxRefs {
		c.Full = true
		return nil, false
	}
	document := *target
	document.Refs = nil
	c.Refs[key] = &document
	return &document, true
}

// roots are the folders that references may lead into. The embedded layout is
// self-contained, because it is bundled for producers.
func (c *closure) roots() []string {
	var roots []string
	if p := c.scope.Pattern; p != nil {
		roots = append(roots, path.Clean(cmp.Or(p.Root, ".")))
	}
	if c.resolver.Dir != "" {
		roots = append(roots, c.resolver.registryFolder())
	}
	return append(roots, c.resolver.ImportRoots...)
}

// file returns a document by its path, if references may lead there.
func (c *closure) file(file string) (*evctl.Schema, error) {
	if !fs.ValidPath(file) || !Within(file, c.roots()) {
		return nil, ErrOutside
	}
	return c.load(file)
}

// load returns a document by its path, as a registered version if it is one. A
// symbolic link stands for its target, in a commit as in the work tree.
func (c *closure) load(file string) (*evctl.Schema, error) {
	c.Consulted[file] = true
	if target, ok := discover.LinkTarget(c.resolver.Files, file); ok {
		return c.file(target)
	}
	if v := c.versionIn(file); v != nil {
		return v, nil
	}
	d := c.resolver.Document(file)
	return d.Schema, d.Err
}

// versionIn returns the version that has a file to itself, or nil.
func (c *closure) versionIn(file string) *evctl.Schema {
	catalog := c.resolver.Catalog
	name := catalog.SubjectOf(file)
	s, ok := catalog.Subject(name)
	if inPlace := s.Files[0] != ""; !ok || inPlace {
		return nil
	}
	versions, _ := catalog.Versions(c.ctx, name) // without them, the file is a plain document
	for _, v := range versions {
		if v.File == file {
			return v
		}
	}
	return nil
}

// unresolved records a reference that leads nowhere, once for each document
// that holds it: registered ones report their own.
func (c *closure) unresolved(from *evctl.Schema, problem Problem) {
	c.Partial = true
	if from.File == c.schema.File || from.Subject == "" {
		c.Problems = append(c.Problems, problem)
	}
}
