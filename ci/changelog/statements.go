package changelog

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A version is one of the two JSON Schemas.
type version struct {
	schema *evctl.Schema
	tree   *jsonschema.Tree // nil: references are not followed
	root   element
}

// An element is a value in a version's text, or in one that it refers to. The
// zero value is absent.
type element struct {
	*jsondoc.Node
	doc *jsondoc.Document
}

func (e element) to(n *jsondoc.Node) element { return element{n, e.doc} }

func readVersion(s *evctl.Schema, sem evctl.Semantics) (*version, error) {
	if tree, err := jsonschema.Resolve(s, sem); err == nil && tree.Root() != nil {
		return &version{s, tree, element{tree.Root().Node(), tree.Root().Source()}}, nil
	}
	doc, err := jsondoc.Parse(s.File, s.Text)
	if err != nil {
		return nil, err
	}
	return &version{schema: s, root: element{doc.Root, doc}}, nil
}

// target returns what the $ref of a schema leads to, if anything.
func (v *version) target(schema *jsondoc.Node) element {
	if from := v.place(schema); from != nil {
		if to := v.tree.Target(from, cmp.Or(schema.TextOf("$ref"), "#")); to != nil {
			return element{to.Node(), to.Source()}
		}
	}
	return element{}
}

func (v *version) place(schema *jsondoc.Node) *jsonschema.Place {
	if v.tree == nil {
		return nil
	}
	return v.tree.At(schema)
}

// hides reports whether there is a $ref, of a draft that ignores what stands beside it.
func (v *version) hides(s statements) bool {
	at := v.place(s[whole("$ref")].holder)
	return at != nil && at.Dialect() < jsonschema.Draft2019
}

func (v *version) dropHidden(s statements) {
	if holder := s[whole("$ref")].holder; v.hides(s) {
		maps.DeleteFunc(s, func(k key, said statement) bool {
			return said.holder == holder && asserts(k.keyword) && !strings.HasPrefix(k.keyword, "$")
		})
	}
}

// A key names a keyword of a schema, or one entry of it: a property, a
// definition, a required name.
type key struct {
	keyword, name string
	entry         bool
}

func whole(keyword string) key { return key{keyword: keyword} }

// A statement is what a schema says under a key.
type statement struct {
	element
	keyword string        // as written
	holder  *jsondoc.Node // the schema
}

type statements map[key]statement

func statementsOf(schema element) statements {
	all := statements{}
	for _, m := range schema.Members {
		s, keyword := statement{schema.to(m.Value), m.Name, schema.Node}, m.Name
		if keyword == "definitions" && schema.Get("$defs") == nil {
			keyword = "$defs"
		}
		if all[whole(keyword)] = s; !s.hasEntries() {
			continue
		}
		for _, e := range m.Value.Members {
			all[key{keyword, e.Name, true}] = s.part(e.Value)
		}
		for _, e := range m.Value.Items {
			all[key{keyword, e.Text, true}] = s.part(e)
		}
	}
	return all
}

func (s statement) part(n *jsondoc.Node) statement { return statement{s.to(n), s.keyword, s.holder} }

func (s statement) items() []statement {
	list := make([]statement, len(s.Items))
	for i, item := range s.Items {
		list[i] = s.part(item)
	}
	return list
}

func (s statement) is(kind jsondoc.Kind) bool { return s.Node != nil && s.Kind == kind }

// hasEntries reports whether a whole keyword is told by its entries.
func (s statement) hasEntries() bool {
	_, byName := jsonschema.HoldsSchemas(s.keyword)
	return (byName || s.keyword == "dependentRequired") && s.is(jsondoc.Object) || s.keyword == "required" && s.is(jsondoc.Array)
}

// meaning is equal for statements that differ in spelling alone.
func (s statement) meaning() string {
	if s.keyword == "type" && s.is(jsondoc.Array) {
		names := make([]string, len(s.Items))
		for i, item := range s.Items {
			names[i] = string(item.Canonical())
		}
		slices.Sort(names)
		return strings.Join(names, ",")
	}
	if v, err := value.Of(s.Node); err == nil {
		return v.Key()
	}
	return string(s.Canonical())
}

func (s statements) has(keywords ...string) bool {
	return slices.ContainsFunc(keywords, func(keyword string) bool { return s[whole(keyword)].Node != nil })
}

// listOnly reports whether there is an enum whose values all have one of the types.
func (s statements) listOnly(types statement) bool {
	for _, list := range s {
		if list.keyword == "enum" {
			return !slices.ContainsFunc(list.Items, func(v *jsondoc.Node) bool { return !strings.Contains(types.meaning(), v.Kind.String()) })
		}
	}
	return false
}

// unfolded returns the statements with those of sub-schemas in the place of the
// keyword that applies them, or nil if they cannot stand side by side.
func (s statements) unfolded(keyword string, subs ...element) statements {
	all := maps.Clone(s)
	delete(all, whole(keyword))
	for _, sub := range subs {
		if sub.Node == nil || sub.Kind != jsondoc.Object || !all.take(statementsOf(sub)) {
			return nil
		}
	}
	return all
}

// take adds what is not said yet, and reports whether all keeps its meaning.
func (s statements) take(more statements) bool {
	if s.hangsOn(more) || more.hangsOn(s) {
		return false
	}
	for k, said := range more {
		switch known, twice := s[k]; {
		case slices.Contains([]string{"$defs", "$schema", "$id", "id"}, k.keyword): // of the document, not of the value
		case !twice:
			s[k] = said
		case asserts(k.keyword) && (k.entry || !said.hasEntries()) && known.meaning() != said.meaning():
			return false
		}
	}
	return true
}

// hangsOn reports whether a statement would mean something else beside the others.
func (s statements) hangsOn(others statements) bool {
	return s.has("additionalProperties", "unevaluatedProperties") && others.has("properties", "patternProperties") ||
		s.has("items", "additionalItems", "unevaluatedItems") && others.has("items", "prefixItems")
}

// keysOf lists those of two schemas, definitions first: they are told under
// their own names, not where they are used.
func keysOf(was, is statements) []key {
	all := maps.Clone(was)
	maps.Copy(all, is)
	return slices.SortedFunc(maps.Keys(all), func(a, b key) int {
		return cmp.Or(strings.Compare(a.keyword, b.keyword), strings.Compare(a.name, b.name), all[a].Start-all[b].Start)
	})
}

// asserts reports whether a keyword may have a say in what is valid.
func asserts(keyword string) bool {
	holds, _ := jsonschema.HoldsSchemas(keyword)
	return holds && !isDefinitions(keyword) || limits(keyword) || slices.Contains([]string{
		"required", "dependentRequired", "enum", "x-extensible-enum", "contentEncoding", "contentMediaType",
		"$schema", "$ref", "$dynamicRef", "$dynamicAnchor", "$recursiveRef", "$recursiveAnchor",
	}, keyword)
}
