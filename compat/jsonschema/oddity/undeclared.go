package oddity

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules/schema"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text/suggest"
)

// maxWork bounds the schemas and names that a survey looks at: the places of an
// event may double with every level. A place counts as placeWork of them.
const (
	maxWork   = 2_000_000
	placeWork = 20
)

// maxHints limits the findings that suggest a name: each reads all declared names.
const maxHints = 20

// undeclared reports required names that no schema describes which applies to
// the same value. Where a schema is not at hand, or speaks of names otherwise
// than one by one, every name counts as described.
func undeclared(doc *jsondoc.Document, d jsonschema.Dialect) []evctl.Finding {
	if !suspect(doc, d) {
		return nil
	}
	s := survey{doc: doc, draft: d, seen: map[string]bool{}, bare: map[*jsondoc.Node]bool{}, near: map[*jsondoc.Node]declarations{}}
	s.place([]*jsondoc.Node{doc.Root})
	if s.work > maxWork {
		f := schema.RequiredUndeclared.At(doc.Position(doc.Root.Start, doc.Root.Start), "the schema is too large to check that every required property is declared")
		f.Key, f.Remedy = "more", "declare each required property in the schema that requires it"
		return []evctl.Finding{f}
	}
	if !slices.Contains(slices.Collect(maps.Values(s.bare)), true) {
		return nil
	}
	var findings []evctl.Finding
	jsonschema.Walk(doc, d, func(n *jsondoc.Node) {
		for _, name := range required(n) {
			if !s.bare[name] {
				continue
			}
			suggestion := ""
			if len(findings) < maxHints {
				suggestion = hint(name.Text, s.near[name].names())
			}
			f := schema.RequiredUndeclared.At(doc.Position(name.Start, name.End), "property %q is required but not declared%s", name.Text, suggestion)
			f.Path, f.Key = doc.PointerTo(n)+"/required", name.Text
			f.Remedy = fmt.Sprintf("declare %q in properties, or remove it from required", name.Text)
			findings = append(findings, f)
		}
	})
	return findings
}

// hint names the property that a name of some length was probably meant to be.
func hint(name string, declared []string) string {
	if len(name) < 4 {
		return ""
	}
	return suggest.Hint(name, declared)
}

// suspect reports whether some schema requires a name that it does not declare
// itself; mostly none does, and the survey can be saved.
func suspect(doc *jsondoc.Document, d jsonschema.Dialect) bool {
	return jsonschema.Any(doc, d, func(n *jsondoc.Node) bool {
		return slices.ContainsFunc(n.ItemsOf("required"), func(name *jsondoc.Node) bool { return n.Get("properties").Get(name.Text) == nil })
	})
}

// required lists the names that a schema requires.
func required(n *jsondoc.Node) []*jsondoc.Node {
	list := n.Get("required")
	if list == nil || list.Kind != jsondoc.Array {
		return nil
	}
	var names []*jsondoc.Node
	for _, item := range list.Items {
		if item.Kind == jsondoc.String {
			names = append(names, item)
		}
	}
	return names
}

// A survey goes through the places of an event. A schema may stand at several:
// bare tells, for each required name, whether none of them declares it.
type survey struct {
	doc   *jsondoc.Document
	draft jsonschema.Dialect
	work  int
	seen  map[string]bool
	bare  map[*jsondoc.Node]bool
	near  map[*jsondoc.Node]declarations // names declared beside it
}

// declarations are values of the keyword properties.
type declarations []*jsondoc.Node

func (d declarations) names() (names []string) {
	for _, properties := range d {
		for _, p := range properties.Members {
			names = append(names, p.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// byName returns what looks up the schemas of a property.
func (d declarations) byName() func(string) []*jsondoc.Node {
	if len(d) == 1 {
		return func(name string) []*jsondoc.Node {
			if n := d[0].Get(name); n != nil {
				return []*jsondoc.Node{n}
			}
			return nil
		}
	}
	all := map[string][]*jsondoc.Node{}
	for _, properties := range d {
		for _, p := range properties.Members {
			all[p.Name] = append(all[p.Name], p.Value)
		}
	}
	return func(name string) []*jsondoc.Node { return all[name] }
}

// place looks at a place that the schemas apply to, and at those below it.
func (s *survey) place(schemas []*jsondoc.Node) {
	for i, n := range schemas {
		schemas[i] = s.meant(n)
	}
	key := keyOf(schemas)
	if s.work > maxWork || s.seen[key] {
		return
	}
	s.seen[key] = true
	at := gathering{survey: s, known: map[*jsondoc.Node]bool{}}
	for _, n := range schemas {
		at.schema(n, true)
	}
	s.work += placeWork + len(at.known) + len(at.required) + len(at.below)
	declared := at.declared.byName()
	for _, name := range at.required {
		if was, known := s.bare[name]; !known || was {
			s.bare[name] = declared(name.Text) == nil && !at.vague
			s.near[name] = at.declared
		}
	}
	slices.Sort(at.deep)
	for _, name := range slices.Compact(at.deep) {
		s.place(declared(name))
	}
	for _, n := range at.below {
		if !isLeaf(n) {
			s.place([]*jsondoc.Node{n})
		}
	}
}

// meant returns the target of a schema that is a reference and no more, else the
// schema: the places of one definition are looked at once.
func (s *survey) meant(n *jsondoc.Node) *jsondoc.Node {
	if ref := n.Get("$ref"); ref != nil && (s.draft < jsonschema.Draft2019 || len(n.Members) == 1) {
		return cmp.Or(s.target(ref), n)
	}
	return n
}

// target is nil for a reference that is no plain pointer into the document.
func (s *survey) target(ref *jsondoc.Node) *jsondoc.Node {
	pointer, local := strings.CutPrefix(ref.Text, "#")
	target, ok := s.doc.Root.At(pointer)
	if !local || !ok || strings.Contains(pointer, "%") || pointer != "" && pointer[0] != '/' {
		return nil
	}
	return target
}

// isLeaf reports whether a schema plainly requires nothing and leads to no other.
func isLeaf(n *jsondoc.Node) bool {
	return !slices.ContainsFunc(n.Members, func(m jsondoc.Member) bool {
		switch m.Name {
		case "type", "enum", "default", "examples":
			return false
		}
		return m.Name == "$ref" || m.Value.Kind >= jsondoc.Array
	})
}

func keyOf(schemas []*jsondoc.Node) string {
	var key []byte
	for _, n := range schemas {
		key = append(strconv.AppendInt(key, int64(n.Start), 10), ' ')
	}
	return string(key)
}

// A gathering is what the schemas at one place say of names.
type gathering struct {
	*survey
	known    map[*jsondoc.Node]bool
	required []*jsondoc.Node
	declared declarations
	deep     []string        // declared by a schema that is no leaf
	below    []*jsondoc.Node // of items and of names not listed
	vague    bool            // some schema may describe any name
}

// schema adds a schema that applies in place. What it requires counts only if
// the event must satisfy it, or may choose to.
func (g *gathering) schema(n *jsondoc.Node, counts bool) {
	if n == nil || n.Kind != jsondoc.Object || g.known[n] {
		return
	}
	g.known[n] = true
	if ref := n.Get("$ref"); ref != nil {
		g.refer(ref, counts)
		if g.draft < jsonschema.Draft2019 {
			return
		}
	}
	if counts {
		g.required = append(g.required, required(n)...)
	}
	for _, m := range n.Members {
		g.keyword(m, counts)
	}
}

// refer follows a reference within the document; of others nothing is known.
func (g *gathering) refer(ref *jsondoc.Node, counts bool) {
	target := g.target(ref)
	g.vague = g.vague || target == nil
	g.schema(target, counts)
}

func (g *gathering) keyword(m jsondoc.Member, counts bool) {
	switch m.Name {
	case "properties":
		g.declared, g.work = append(g.declared, m.Value), g.work+len(m.Value.Members)
		for _, p := range m.Value.Members {
			if !isLeaf(p.Value) {
				g.deep = append(g.deep, p.Name)
			}
		}
	case "allOf", "anyOf", "oneOf":
		for _, branch := range m.Value.Items {
			g.schema(branch, counts)
		}
	case "then", "else":
		g.schema(m.Value, counts)
	case "if", "not":
		g.schema(m.Value, false)
	case "dependentSchemas", "dependencies":
		for _, d := range m.Value.Members {
			g.schema(d.Value, counts)
		}
	case "additionalProperties", "unevaluatedProperties":
		g.vague = g.vague || m.Value.Kind == jsondoc.Object && len(m.Value.Members) > 0
		g.below = append(g.below, m.Value)
	case "patternProperties":
		g.vague = g.vague || len(m.Value.Members) > 0
		for _, p := range m.Value.Members {
			g.below = append(g.below, p.Value)
		}
	case "propertyNames", "enum", "const", "$dynamicRef", "$recursiveRef":
		g.vague = true
	case "items", "prefixItems", "contains", "additionalItems", "unevaluatedItems":
		if m.Value.Kind == jsondoc.Array {
			g.below = append(g.below, m.Value.Items...)
		} else {
			g.below = append(g.below, m.Value)
		}
	}
}
