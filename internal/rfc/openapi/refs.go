package openapi

import (
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/syntax/yamltree"
)

// maxNesting bounds the references that a pointer may cross on its way.
const maxNesting = 8

// A source is one file of a document.
type source struct {
	name string
	tree *yamltree.Tree
	err  error // why there is no tree
}

// sourceOf returns the file that holds a node.
func (r *reader) sourceOf(node *yaml.Node) *source {
	if s := r.owners[node]; s != nil {
		return s
	}
	return r.main
}

func (r *reader) position(node *yaml.Node) evctl.Position {
	return r.sourceOf(node).tree.Position(node)
}

// load reads a referenced file, once. Its values count against the document's limit.
func (r *reader) load(name string) *source {
	if s := r.sources[name]; s != nil {
		return s
	}
	s := &source{name: name}
	r.sources[name] = s
	var text []byte
	if text, s.err = readFile(r.files, name); s.err != nil {
		return s
	}
	if s.tree, s.err = yamltree.Parse(name, text, yamltree.Limits{Bytes: MaxBytes, Depth: MaxDepth, Values: max(r.left, 1)}); s.err == nil {
		r.left -= s.tree.Values
		r.own(s, s.tree.Root)
	}
	return s
}

func (r *reader) own(s *source, node *yaml.Node) {
	if node == nil {
		return
	}
	r.owners[node] = s
	for _, child := range node.Content {
		r.own(s, child)
	}
}

func readFile(files fs.FS, name string) ([]byte, error) {
	switch info, err := fs.Stat(files, name); {
	case confined.Refused(err):
		return nil, err
	case err != nil || !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s: no such file", name)
	case info.Size() > MaxBytes:
		return nil, fmt.Errorf("%s:1:1: %d bytes are over the limit of %d for one OpenAPI file", name, info.Size(), MaxBytes)
	}
	return fs.ReadFile(files, name)
}

// resolve follows references until it reaches a value. Open is set if it reaches none.
func (r *reader) resolve(node *yaml.Node) (value *yaml.Node, open *Open) {
	seen := map[*yaml.Node]bool{}
	for node = yamltree.Resolve(node); ; {
		refNode := r.indexed(node)["$ref"]
		ref := text(refNode)
		if ref == "" {
			return node, nil
		}
		why := "leads in a circle"
		if !seen[node] {
			seen[node] = true
			node, why = r.follow(r.sourceOf(node), ref)
		}
		if why != "" {
			if len(ref) > MaxName { // it is repeated in messages
				ref = strings.ToValidUTF8(ref[:MaxName], "") + "…"
			}
			return nil, &Open{ref, why, r.position(refNode)}
		}
	}
}

// follow returns the target of a reference in a file, or why there is none.
func (r *reader) follow(from *source, ref string) (target *yaml.Node, why string) {
	file, pointer, _ := strings.Cut(ref, "#")
	if file != "" {
		address, err := url.Parse(file)
		if err != nil || r.files == nil || len(file) > MaxName || address.Scheme != "" || address.Host != "" {
			return nil, "leads out of the document, which is not followed"
		}
		name := path.Join(path.Dir(from.name), address.Path)
		if path.IsAbs(address.Path) || !fs.ValidPath(name) {
			return nil, "leads out of the repository, which is not followed"
		}
		if from = r.load(name); from.err != nil {
			return nil, "cannot be read: " + from.err.Error()
		}
	}
	if target = r.lookUp(from.tree.Root, pointer); target == nil {
		return nil, "leads to nothing"
	}
	return target, ""
}

// lookUp follows a JSON pointer from a file's root.
func (r *reader) lookUp(at *yaml.Node, pointer string) *yaml.Node {
	if pointer == "" {
		return at
	}
	tokens := strings.Split(pointer, "/")
	if tokens[0] != "" || len(tokens) > MaxDepth {
		return nil
	}
	for _, token := range tokens[1:] {
		if decoded, err := url.PathUnescape(token); err == nil {
			token = decoded
		}
		if at = r.child(at, jsondoc.UnescapePointer(token)); at == nil {
			return nil
		}
	}
	return at
}

// child returns an item or member. The parent may be a reference, as where
// components/schemas is kept in a file of its own.
func (r *reader) child(parent *yaml.Node, token string) *yaml.Node {
	if list := items(parent); list != nil {
		i, err := strconv.Atoi(token)
		if err != nil || i < 0 || i >= len(list) {
			return nil
		}
		return list[i]
	}
	if node := r.indexed(parent)[token]; node != nil || r.nesting == maxNesting || r.left < 0 {
		return node
	}
	r.left--
	r.nesting++
	parent, _ = r.resolve(parent)
	r.nesting--
	return r.indexed(parent)[token]
}
