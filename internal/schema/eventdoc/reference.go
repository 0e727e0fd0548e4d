package eventdoc

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// resolve follows references until it reaches a value. n may be nil.
func (r *reader) resolve(n *node) (*node, *Gap) {
	hops := maxHops
	return r.follow(n, &hops)
}

func (r *reader) follow(n *node, hops *int) (_ *node, gap *Gap) {
	for gap == nil && n.ref() != nil {
		n, gap = r.target(n.ref(), hops)
	}
	if gap == nil && n != nil && n.template {
		return nil, n.templateGap()
	}
	return n, gap
}

func (n *node) templateGap() *Gap {
	return n.gap("render the file, and name the result under schemas", "found a template action: %s", n.text)
}

// target returns what the value of a $ref points at. A pointer may lead through references.
func (r *reader) target(ref *node, hops *int) (*node, *Gap) {
	const correct = "correct the reference, or add what it refers to"
	address, pointer, _ := strings.Cut(ref.text, "#")
	u, err := url.Parse(address)
	switch *hops--; {
	case ref.template:
		return nil, ref.templateGap()
	case ref.kind != jsondoc.String:
		return nil, ref.gap("put the reference in quotes: # starts a comment in YAML", "$ref has no value")
	case *hops < 0:
		return nil, ref.gap("let one of the references lead to a definition", "%q is part of a cycle of references", ref.text)
	case err != nil:
		return nil, ref.gap(correct, "%q is not a valid URI reference", ref.text)
	}
	s := ref.source
	if address != "" && address != s.root.get("$id").scalar() {
		file := s.beside(u.Path)
		if u.IsAbs() || u.Host != "" {
			if file = r.locate(address); file == "" {
				gap := ref.gap("copy the file into the repository, and refer to it by its path", "%q is a URL, and evctl fetches nothing", ref.text)
				if u.Scheme != "file" {
					gap.url = ref
				}
				return nil, gap
			}
		}
		if !fs.ValidPath(file) {
			return nil, ref.gap("copy the file into the repository", "%q leads out of the repository", ref.text)
		}
		if r.files[file] == nil && len(r.files) >= maxFiles {
			return nil, ref.gap("split the document", "the document refers to more files than the limit of %d", maxFiles)
		}
		s = r.open(file)
		if absent, ok := errors.AsType[*discover.SubmoduleError](s.err); ok {
			return nil, ref.submoduleGap(absent)
		}
		if s.gap != nil && s.gap.Position.Line == 0 {
			gap := ref.gap(correct, "%q: %s", ref.text, s.gap.Cause)
			gap.Dangling = errors.Is(s.err, fs.ErrNotExist)
			return nil, gap
		} else if s.gap != nil {
			return nil, s.gap
		}
	}
	n, gap := r.descend(s.root, pointer, hops)
	if n == nil && gap == nil {
		gap = ref.gap(correct, "%q leads nowhere", ref.text)
		gap.Dangling = true
	}
	return n, gap
}

// descend follows the JSON pointer of a URI's fragment, and returns nil where it leads nowhere.
func (r *reader) descend(n *node, pointer string, hops *int) (_ *node, gap *Gap) {
	if plain, err := url.PathUnescape(pointer); err == nil {
		pointer = plain
	}
	if pointer = strings.TrimPrefix(pointer, "/"); pointer == "" {
		return n, nil
	}
	for token := range strings.SplitSeq(pointer, "/") {
		if token = jsondoc.UnescapePointer(token); n.get(token) == nil {
			if n, gap = r.follow(n, hops); gap != nil {
				return nil, gap
			}
		}
		if i, err := strconv.Atoi(token); err == nil && n.is(jsondoc.Array) && i >= 0 && i < len(n.children) {
			n = n.children[i]
		} else {
			n = n.get(token)
		}
	}
	return n, nil
}

// merge applies a JSON Merge Patch. Either value may be nil, and neither is changed.
func (r *reader) merge(base, patch *node, depth int) *node {
	if base == nil || patch == nil {
		return cmp.Or(patch, base)
	}
	a, broken := r.resolve(base)
	b, _ := r.resolve(patch)
	if r.values++; broken != nil && b.is(jsondoc.Object) {
		return base // the extraction reports it
	}
	if !a.is(jsondoc.Object) || !b.is(jsondoc.Object) || a == b || depth > jsondoc.MaxDepth || r.values > maxValues {
		return patch
	}
	merged := *b
	merged.children = slices.DeleteFunc(slices.Clone(a.children), func(m *node) bool { return b.get(m.key) != nil })
	for _, m := range b.children {
		if m.kind != jsondoc.Null || a.get(m.key) == nil {
			merged.children = append(merged.children, r.merge(a.get(m.key), m, depth+1))
		}
	}
	merged.key = patch.key
	return &merged
}

// beside returns the file that a path in a source means.
func (s *source) beside(name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)[1:]
	}
	return path.Join(path.Dir(s.name), name)
}

// digestUnparsed returns a digest of a file that cannot be parsed, and of the files that
// its text seems to refer to, also through others.
func (r *reader) digestUnparsed(s *source) [sha256.Size]byte {
	mention := regexp.MustCompile(`\$ref["']?\s*:\s*["']?([^\s"'#,{}:]+)(?:[\s"'#,}]|$)`)
	sum := sha256.New()
	for sources, i := []*source{s}, 0; i < len(sources); i++ {
		sum.Write(sources[i].raw)
		for _, match := range mention.FindAllSubmatch(sources[i].raw, -1) {
			file := sources[i].beside(string(match[1]))
			if fs.ValidPath(file) && len(r.files) < maxFiles && !slices.Contains(sources, r.open(file)) {
				sources = append(sources, r.open(file))
			}
		}
	}
	return [sha256.Size]byte(sum.Sum(nil))
}
