package dir

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/rules"
)

// maxRefs bounds the documents that one schema refers to, also through others.
const maxRefs = 1000

// resolve fills the Refs of a subject's versions, once. An old version of a file
// edited in place is resolved among the files of the commit that introduced it, and a
// released version among those of its release.
func (r *Registry) resolve(ctx context.Context, s *subject) {
	if s.closures != nil {
		return
	}
	s.closures = map[*evctl.Schema]*closure{}
	commits := map[*evctl.Schema]string{}
	for _, revision := range s.revisions {
		commits[revision.Schema] = revision.Commit
	}
	for i, v := range s.versions {
		if i < len(s.inherited) && s.inherited[i] == v {
			continue
		}
		c := r.closure(ctx, s, v)
		if commit := commits[v]; commit != "" && (i < len(s.versions)-1 || r.byTag()) && c.leadsOut() {
			c = r.closureAt(ctx, commit, s, v)
		}
		if len(c.refs) > 0 {
			v.Refs = c.refs
		}
		s.closures[v] = c
	}
}

func (r *Registry) closure(ctx context.Context, s *subject, v *evctl.Schema) *closure {
	c := &closure{ctx: ctx, registry: r, subject: s, schema: v, refs: map[string]*evctl.Schema{}, consulted: map[string]bool{}}
	switch v.Format {
	case evctl.JSON:
		c.json()
	case evctl.Avro:
		c.avro()
	case evctl.Protobuf:
		c.protobuf()
	}
	return c
}

func (c *closure) leadsOut() bool { return len(c.refs)+len(c.findings)+len(c.missing) > 0 }

// closure collects every document that one schema refers to.
type closure struct {
	ctx       context.Context
	registry  *Registry
	subject   *subject
	schema    *evctl.Schema
	refs      map[string]*evctl.Schema
	consulted map[string]bool // files that decide what a reference means; they need not exist
	findings  []evctl.Finding
	missing   []evctl.Finding // imports that were not found, which may only supply options
	unpinned  []evctl.Finding
	full      bool // maxRefs is reached
}

// add keeps a document under its key, without the references of its own: the
// keys of one schema's Refs hold for all of them.
func (c *closure) add(key string, target *evctl.Schema) (*evctl.Schema, bool) {
	if c.refs[key] != nil {
		return nil, false
	}
	if len(c.refs) >= maxRefs {
		if !c.full {
			c.full = true
			c.findings = append(c.findings, rules.RefUnresolved.At(evctl.Position{File: c.schema.File}, "refers to more documents than the limit of %d", maxRefs))
		}
		return nil, false
	}
	document := *target
	document.Refs = nil
	c.refs[key] = &document
	return &document, true
}

// roots are the folders that references may lead into. The embedded layout is
// self-contained, because it is bundled for producers.
func (c *closure) roots() []string {
	var roots []string
	if p := c.subject.pattern; p != nil {
		roots = append(roots, path.Clean(cmp.Or(p.Root, ".")))
	}
	if c.registry.layout.Dir != "" {
		roots = append(roots, c.registry.layout.root())
	}
	return append(roots, c.registry.layout.ImportRoots...)
}

// file returns a document by its path, if references may lead there.
func (c *closure) file(file string) (*evctl.Schema, error) {
	if !fs.ValidPath(file) || !within(file, c.roots()) {
		return nil, errOutside
	}
	return c.load(file)
}

// load returns a document by its path, as a registered version if it is one. A
// symbolic link stands for its target, in a commit as in the work tree.
func (c *closure) load(file string) (*evctl.Schema, error) {
	c.consulted[file] = true
	if target, ok := discover.LinkTarget(c.registry.fsys, file); ok {
		return c.file(target)
	}
	if name, ok := c.registry.files[file]; ok {
		s := c.registry.subjects[name]
		if !s.inPlace() && c.registry.load(c.ctx, s) == nil {
			for _, v := range s.versions {
				if v.File == file {
					return v, nil
				}
			}
		}
	}
	d := c.registry.document(file)
	return d.schema, d.err
}

var (
	errOutside   = errors.New("outside the folders that this schema may refer to")
	errAmbiguous = errors.New("ambiguous")
)

func within(file string, roots []string) bool {
	for _, root := range roots {
		if root == "." || strings.HasPrefix(file, path.Clean(root)+"/") {
			return true
		}
	}
	return false
}

// unresolved reports a reference that leads nowhere, once for each document
// that holds it: registered ones report their own.
func (c *closure) unresolved(from *evctl.Schema, at evctl.Position, pointer, ref string, cause error) {
	if from.File != c.schema.File && from.Subject != "" {
		return
	}
	rule, reason, remedy := rules.RefUnresolved, cause.Error(), "add the missing file to the repository, or correct the reference"
	switch {
	case errors.Is(cause, errOutside):
		rule, remedy = rules.RefOutsideRoot, "copy the file into the repository, and list its folder under import-roots in evctl.yaml"
	case errors.Is(cause, fs.ErrNotExist):
		reason = "no such file"
	}
	if errors.Is(cause, errAmbiguous) {
		remedy = "remove or rename one of the two"
	}
	f := rule.At(c.schema.Locate(at), "%q: %s", ref, reason)
	f.Path, f.Key, f.Remedy = pointer, ref, remedy
	if errors.Is(cause, errNoImport) {
		f.Remedy = "add the file to the repository (for a buf dependency: buf export), and list its root under import-roots in evctl.yaml if it is not found"
		c.missing = append(c.missing, f)
		return
	}
	c.findings = append(c.findings, f)
}
