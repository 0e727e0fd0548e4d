package compile

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Site is one sub-schema of a text and what each of its keywords says.
type Site struct {
	Doc *jsondoc.Document
	Lit logic.Lit

	ref      logic.Ref
	compiler *compiler
	place    place
	scope    *scope
	parts    []Part
	inPlace  *[]Applied // once they are asked for
	plain    bool       // the parts are listed when somebody asks for them
	open     bool       // being compiled
}

// Node returns the text of the sub-schema.
func (s *Site) Node() *jsondoc.Node { return s.place.node }

// Pointer returns where the sub-schema stands, from the document's root.
func (s *Site) Pointer() string { return s.place.pointer() }

// MayApplyInPlace reports whether Parts may have one that applies a sub-schema
// to the value itself. It lists nothing.
func (s *Site) MayApplyInPlace() bool {
	for _, m := range s.place.node.Members {
		switch m.Name {
		case "$ref", "$dynamicRef", "$recursiveRef", "allOf":
			return true
		}
	}
	return false
}

// MayRefer reports whether the text of the sub-schema looks as if it held a reference.
func (s *Site) MayRefer() bool {
	text := s.Doc.Source(s.place.node)
	first := strings.IndexByte(text, '$') // is rare, and quotes are not
	return first > 0 && strings.Contains(text[first-1:], `"$`)
}

// An Applied site is a sub-schema with the statements that apply it in place.
type Applied struct {
	*Site
	Via []*Part
}

// InPlace lists the site and those that it applies to the same value, unless that
// is null. The list must not be changed.
func (s *Site) InPlace() []Applied {
	if s.inPlace != nil {
		return *s.inPlace
	}
	list, known := []Applied{{Site: s}}, map[*Site]bool{}
	add := func(from Applied, part *Part) {
		if part != nil && part.Sub != nil && part.Step.Here() && part.Sub != s && !known[part.Sub] {
			known[part.Sub] = true
			list = append(list, Applied{part.Sub, append(slices.Clip(from.Via), part)})
		}
	}
	for i := 0; i < len(list); i++ {
		if list[i].MayApplyInPlace() {
			parts := list[i].Parts()
			for j := range parts {
				add(list[i], &parts[j])
			}
		}
		add(list[i], list[i].Nullable())
	}
	s.inPlace = new(slices.Clip(list))
	return *s.inPlace
}

// Property returns the sub-schema that properties has for a name. It lists
// nothing, and reports false where it would have to.
func (s *Site) Property(name string) (*Site, bool) {
	if !s.plain || !s.place.res.speaks.Reads("properties") {
		return nil, false
	}
	sub := s.below(s.place.node.Get("properties").Get(name))
	return sub, sub != nil
}

// Branch returns a sub-schema in one of the site's keywords, as if that applied
// it in place: a branch of anyOf, say. It is nil if the node is no such schema.
func (s *Site) Branch(keyword string, n *jsondoc.Node) *Part {
	sub := s.below(n)
	if sub == nil {
		return nil
	}
	return &Part{Keyword: keyword, Doc: s.Doc, Lit: sub.Lit, Sub: sub, node: n}
}

// Nullable returns the other branch of a union of two, one of which is null: so
// generators write what is optional. It is nil if the site has no such union.
func (s *Site) Nullable() *Part {
	for _, m := range s.place.node.Members {
		if (m.Name == "anyOf" || m.Name == "oneOf") && len(m.Value.Items) == 2 {
			items := m.Value.Items
			for i, n := range items {
				if n.TextOf("type") == "null" {
					return s.Branch(m.Name, items[1-i])
				}
			}
		}
	}
	return nil
}

// below returns the site of a sub-schema that was compiled with s, or nil.
func (s *Site) below(n *jsondoc.Node) *Site {
	if n == nil {
		return nil
	}
	at := s.place.to(n)
	if sub := s.compiler.siteIn(at, s.scope); sub != nil {
		return sub
	}
	known := s.compiler.recall(at)
	if known == nil || known.by != nil {
		return nil
	}
	sub, _ := s.compiler.siteAt(at, s.scope)
	sub.plain, sub.Lit = true, known.lit
	return sub
}

// Parts lists what the keywords say, in the order in which they are read.
func (s *Site) Parts() []Part {
	if s.plain {
		s.plain = false
		s.parts = s.compiler.list(s)
	}
	return s.parts
}

// A Part is one statement of a sub-schema: a keyword, or one name in it.
type Part struct {
	Keyword string
	Name    string // the property, dependency or pattern, where the keyword lists several
	Doc     *jsondoc.Document
	// Sub is the sub-schema that the part applies as a whole: Lit says that
	// every value which Step leads to satisfies it. Nil if the part says more.
	Sub  *Site
	Step Step
	Lit  logic.Lit

	ref  logic.Ref
	node *jsondoc.Node
}

// Node returns the text of the keyword's value, or of the member in it.
func (p *Part) Node() *jsondoc.Node { return p.node }

// Pointer returns where that stands, from the document's root.
func (p *Part) Pointer() string {
	if p.node == nil {
		return ""
	}
	return p.Doc.PointerTo(p.node)
}

// A Step leads from a value to others: to itself, to members or to items.
type Step struct {
	Region   *logic.Region // members with names in the region
	Items    bool          // items from index From to before To
	From, To int
}

// Here reports whether the step stays at the value.
func (s Step) Here() bool { return s.Region == nil && !s.Items }

// Wrap states that every value that the step leads to satisfies the literal.
func (s Step) Wrap(t *logic.Table, l logic.Lit) logic.Lit {
	switch {
	case s.Region != nil:
		return t.Every(s.Region, l)
	case s.Items:
		return t.Make(logic.Node{Kind: logic.Each, N: s.From, M: s.To}, []logic.Lit{l})
	}
	return l
}

func (c *compiler) wrap(s Step, r logic.Ref) logic.Ref {
	if s.Region != nil {
		return c.graph.Every(s.Region, r)
	}
	return c.graph.Node(logic.Node{Kind: logic.Each, N: s.From, M: s.To}, r)
}
