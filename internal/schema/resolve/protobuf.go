package resolve

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// protobuf follows imports. Keys are import paths, which count from a root,
// not from the file that holds them.
func (c *closure) protobuf() {
	for queue := []*evctl.Schema{c.schema}; len(queue) > 0; queue = queue[1:] {
		from := queue[0]
		for _, name := range c.resolver.importsOf(from) {
			if c.Refs[name] != nil {
				continue
			}
			target, err := c.protoFile(from, name)
			if err != nil && c.resolver.Parsers.ResolvesProto(name) {
				continue
			}
			if err != nil {
				c.importErrors[name] = err
				c.unresolved(from, Problem{Reference: Reference{Name: name, Position: importPosition(from, name)}, Cause: err})
				continue
			}
			if document, isNew := c.add(name, target); isNew {
				queue = append(queue, document)
			}
		}
	}
}

// protoFile finds an import below the configured roots, the modules of the buf
// workspace, the pattern's folder, or else anywhere that references may lead.
func (c *closure) protoFile(from *evctl.Schema, name string) (*evctl.Schema, error) {
	if target, err := c.pinned(from, name); target != nil || err != nil {
		return target, err
	}
	if !fs.ValidPath(name) || strings.Contains(name, `\`) {
		return nil, ErrOutside
	}
	r, p := c.resolver, c.scope.Pattern
	bundled := r.Parsers.BundlesProto(name)
	var roots []string
	if p != nil && p.Root != "" {
		roots = append(roots, p.Root)
	}
	roots = append(roots, r.ImportRoots...)
	var invalid string // what may be the reason that the import is not found
	if p != nil && !bundled {
		buf := r.BufAbove(path.Dir(c.schema.File))
		for _, m := range buf.Modules {
			roots = append(roots, m.Root)
		}
		if len(buf.Errors) > 0 {
			invalid = fmt.Sprintf(" (%v)", buf.Errors[0])
		}
	}
	if p != nil && p.Root == "" {
		roots = append(roots, p.Base)
	}
	if r.Dir != "" {
		roots = append(roots, r.registryFolder(), r.Dir)
	}
	for _, root := range roots {
		if target, err := c.file(path.Join(root, name)); err == nil {
			return target, nil
		}
	}
	var found []string
	if p != nil && p.Root == "" && !bundled {
		found = r.ProtosEndingIn(name)
	}
	found = best(found, func(file string) int { return rootRank(strings.TrimSuffix(file, name), from.File) })
	switch {
	case len(found) == 0:
		if absent := c.submoduleOfImport(name, roots); absent != nil && !bundled {
			return nil, fmt.Errorf("%w: %w", ErrNoImport, absent)
		}
		return nil, fmt.Errorf("%w below %s%s", ErrNoImport, describeRoots(c.roots()), invalid)
	case !c.allSame(found):
		return nil, fmt.Errorf("%w: %s and %s both fit, and import-roots in evctl.yaml names neither root%s", ErrAmbiguous, found[0], found[1], invalid)
	}
	return c.load(found[0])
}

func describeRoots(roots []string) string {
	if slices.Contains(roots, ".") {
		return "any folder of the repository"
	}
	return strings.Join(roots, " or ")
}

// rootRank orders the import roots of a file: its own source folder as Maven and
// Gradle name it, then other folders above the file, then by nearness.
func rootRank(root, file string) int {
	const above, sourceFolder = 1 << 10, 1 << 20
	rank := sharedFolders(root, file)
	if strings.HasPrefix(file, root) {
		rank += above
		if name := path.Base(root); name == "proto" || name == "protobuf" {
			rank += sourceFolder
		}
	}
	return rank
}

// ProtosEndingIn returns the .proto files whose path ends in an import path.
func (r *Resolver) ProtosEndingIn(name string) []string {
	return slices.DeleteFunc(slices.Clone(r.protosByBase()[path.Base(name)]), func(file string) bool { return !strings.HasSuffix("/"+file, "/"+name) })
}

func (r *Resolver) protosByBase() map[string][]string {
	if r.protos == nil {
		r.protos = map[string][]string{}
		WalkFiles(r.Files, ".", func(file string) {
			if IsProto(file) {
				r.protos[path.Base(file)] = append(r.protos[path.Base(file)], file)
			}
		})
	}
	return r.protos
}

// importPosition finds an import statement in the text.
func importPosition(s *evctl.Schema, name string) evctl.Position {
	statement := regexp.MustCompile(`import\s+(?:public\s+|weak\s+)?["']` + regexp.QuoteMeta(name) + `["']`)
	at := statement.FindIndex(s.Text)
	if at == nil {
		return evctl.Position{File: s.File}
	}
	doc := &jsondoc.Document{File: s.File, Text: s.Text}
	return doc.Position(at[0], at[1])
}

// BufAbove returns the buf configuration of a folder and those above it, with the
// folder's own module first.
func (r *Resolver) BufAbove(folder string) discover.Buf {
	buf, known := r.bufs[folder]
	if !known {
		buf = discover.ReadBuf(r.Files, folder)
		if folder != "." {
			above := r.BufAbove(path.Dir(folder))
			buf.Modules, buf.Errors = append(buf.Modules, above.Modules...), append(buf.Errors, above.Errors...)
		}
		own := func(m discover.BufModule) int {
			if Within(folder+"/", []string{m.Root}) {
				return 0
			}
			return 1
		}
		slices.SortStableFunc(buf.Modules, func(a, b discover.BufModule) int { return own(a) - own(b) })
		r.bufs[folder] = buf
	}
	return buf
}
