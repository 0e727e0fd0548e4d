package dir

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/registry/rules"
)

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
		var c *closure
		isPast := commits[v] != "" && (i < len(s.versions)-1 || r.byTag())
		if !isPast || !namesFile(v) {
			c = r.closure(ctx, s, v)
		}
		if isPast && (c == nil || c.leadsOut()) {
			c = r.closureAt(ctx, commits[v], s, v)
		}
		c.fill(v)
		s.closures[v] = c
	}
}

// namesFile reports whether a schema seems to refer to a file that does not come with the compiler.
func namesFile(v *evctl.Schema) bool {
	return v.Format == evctl.JSON && jsonschema.MayRefer(v.Text) ||
		v.Format == evctl.Protobuf && slices.ContainsFunc(protobuf.Imports(v.Text), func(name string) bool { return !protobuf.Resolves(name) })
}

// closure is what one schema refers to, with the resolver's problems as findings.
type closure struct {
	schema    *evctl.Schema
	refs      map[string]*evctl.Schema
	opaque    []string
	consulted map[string]bool // files that decide what a reference means; they need not exist
	findings  []evctl.Finding
	missing   []evctl.Finding // imports that were not found, which may only supply options
	unpinned  []evctl.Finding
}

// fill gives a schema its references.
func (c *closure) fill(v *evctl.Schema) {
	v.Refs, v.Opaque = nil, c.opaque
	if len(c.refs) > 0 {
		v.Refs = c.refs
	}
}

func (s *subject) scope(admits func(resolve.External) bool) resolve.Scope {
	scope := resolve.Scope{Pins: s.pins, Admits: admits}
	if s.pattern != nil {
		scope.Pattern = &resolve.Pattern{Root: s.pattern.Root, Base: s.pattern.base()}
	}
	return scope
}

func (r *Registry) closure(ctx context.Context, s *subject, v *evctl.Schema) *closure {
	scope := s.scope(func(e resolve.External) bool { return r.admits(ctx, s, e) })
	result := r.resolver.Resolve(ctx, v, scope)
	c := &closure{schema: v, refs: result.Refs, opaque: result.Opaque, consulted: result.Consulted}
	if result.Full {
		c.findings = append(c.findings, rules.RefUnresolved.At(evctl.Position{File: v.File}, "refers to more documents than the limit of %d", resolve.MaxRefs))
	}
	for _, p := range result.Problems {
		c.addProblem(p)
	}
	for _, u := range result.Unpinned {
		c.addUnpinned(u, cmp.Or(r.settingsFile(s), settingsName))
	}
	return c
}

func (c *closure) leadsOut() bool {
	return len(c.refs)+len(c.opaque)+len(c.findings)+len(c.missing) > 0
}

func (c *closure) addProblem(p resolve.Problem) {
	rule, reason, remedy := rules.RefUnresolved, p.Cause.Error(), "add the missing file to the repository, or correct the reference"
	absent, inSubmodule := errors.AsType[*discover.SubmoduleError](p.Cause)
	switch {
	case inSubmodule:
		remedy = absent.Remedy()
	case errors.Is(p.Cause, resolve.ErrOutside):
		rule, remedy = rules.RefOutsideRoot, "copy the file into the repository, and list its folder under import-roots in evctl.yaml"
	case errors.Is(p.Cause, fs.ErrNotExist):
		reason = "no such file"
	case errors.Is(p.Cause, resolve.ErrAmbiguous):
		remedy = "remove or rename one of the two"
	case errors.Is(p.Cause, resolve.ErrNoImport):
		remedy = "add the file to the repository (for a buf dependency: buf export), and list its root under import-roots in evctl.yaml if it is not found"
	}
	if p.Origin != "" {
		remedy = fmt.Sprintf("correct the reference, or add the missing file; if it belongs to a dependency, add %q to external in evctl.yaml", p.Origin)
	}
	f := rule.At(c.schema.Locate(p.Position), "%q: %s", p.Name, reason)
	f.Path, f.Key, f.Remedy = p.Pointer, p.Name, remedy
	f.Imported = f.Position.File != c.schema.File || c.schema.Extract != nil
	if errors.Is(p.Cause, resolve.ErrNoImport) {
		c.missing = append(c.missing, f)
		return
	}
	c.findings = append(c.findings, f)
}

func (c *closure) addUnpinned(u resolve.Unpinned, settingsFile string) {
	target := u.Target.SchemaRef
	f := rules.UnpinnedRef.At(u.Position, "%q means %s, not a later version of that subject", u.Name, target)
	f.Subject, f.Key = c.schema.Subject, u.Name
	f.Remedy = fmt.Sprintf("name the version in $ref, as in %s", target)
	if u.Target.Format == evctl.Avro {
		f.Remedy = fmt.Sprintf("name the version in %s, as in references: {%d: [%s]}", settingsFile, c.schema.Version, target)
	}
	c.unpinned = append(c.unpinned, f)
}

// neededImports returns the missing imports without which the schema does not compile.
func (c *closure) neededImports(ctx context.Context) []evctl.Finding {
	if len(c.missing) == 0 {
		return nil
	}
	var syntax *protobuf.SyntaxError
	if _, err := protobuf.Compile(ctx, c.schema); !errors.As(err, &syntax) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.missing), func(f evctl.Finding) bool {
		return !slices.ContainsFunc(syntax.Problems, func(p protobuf.Problem) bool { return p.Import == f.Key })
	})
}
