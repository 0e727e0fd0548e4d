package jsonschema

import (
	"regexp"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v5"

	"github.com/evctl/evctl/internal/jsondoc"
)

// assemble returns a validator of v5 without asking v5's compiler, which takes
// ten times as long as a witness takes to judge: each keyword's value goes to the
// field that v5 has for it. The semantics are those that a normalizer gives to
// whole documents; the validator tells no violations.
//
// It returns false for what only the compiler can do: dynamic references,
// vocabularies, asserted content, and saying what is malformed.
func (b *bundle) assemble(patterns *patterns, writer bool, assume assumption) (*Validator, bool) {
	if !b.static() {
		return nil, false
	}
	a := assembler{bundle: b, writer: writer, assume: assume, patterns: patterns, anything: always(true)}
	root := a.schema(b.root.Root)
	return &Validator{bundle: b, library: first{root}, schemas: a.schemas, producer: writer, assume: assume}, !a.lost
}

type assembler struct {
	bundle   *bundle
	writer   bool // enforce x-extensible-enum
	assume   assumption
	patterns *patterns
	anything *jsonschema.Schema
	targets  map[*jsondoc.Node]target
	schemas  int // so far, targets as often as they are referred to; maxVisits at most
	lost     bool
}

// A target is a schema that is referred to, and the number of schemas in it.
type target struct {
	schema  *jsonschema.Schema
	schemas int
}

// blank returns a schema without keywords.
func blank() *jsonschema.Schema {
	return &jsonschema.Schema{
		MinProperties: -1, MaxProperties: -1, MinItems: -1, MaxItems: -1, MinContains: 1, MaxContains: -1, MinLength: -1, MaxLength: -1,
	}
}

func always(allowed bool) *jsonschema.Schema { return &jsonschema.Schema{Always: &allowed} }

// want gives up unless the text is as it must be.
func (a *assembler) want(ok bool) bool {
	a.lost = a.lost || !ok
	return ok
}

func (a *assembler) count(schemas int) { a.schemas = min(a.schemas+schemas, maxVisits) }

// schema makes nothing of its own for one that no value comes to, or that is a
// reference and no more.
func (a *assembler) schema(n *jsondoc.Node) *jsonschema.Schema {
	doc := a.bundle.documentOf(n)
	switch {
	case a.lost || doc == nil || n.Kind == jsondoc.Bool:
	case !a.needed(n):
		a.count(1)
		return a.anything
	case refersOnly(n, doc.dialect):
		a.count(1)
		return a.reference(n)
	}
	s := blank()
	a.fill(s, n)
	return s
}

func refersOnly(n *jsondoc.Node, d Dialect) bool {
	return hasRef(n) && (d < Draft2019 || !slices.ContainsFunc(n.Members, func(m jsondoc.Member) bool { return m.Name != "$ref" && !annotates(m.Name) }))
}

// fill gives s the keywords of n that some value comes to.
func (a *assembler) fill(s *jsonschema.Schema, n *jsondoc.Node) {
	a.count(1)
	if n.Kind == jsondoc.Bool {
		s.Always = &n.Bool
		return
	}
	doc, cut := a.bundle.documentOf(n), a.bundle.cut
	if a.lost || !a.want(doc != nil) || !a.needed(n) {
		return
	}
	if hasRef(n) {
		if s.Ref = a.reference(n); doc.dialect < Draft2019 { // it hides its siblings
			return
		}
	}
	var met *mark
	if cut != nil {
		met = cut.marks.at(n)
	}
	for _, m := range n.Members {
		switch applies := applicatorOf(m.Name); {
		case met != nil && cut.idle(met, m.Name):
		case applies.shape == 0:
			a.assertion(s, n, m, doc)
		case doc.dialect.reads(applies):
			a.applicator(s, n, m, doc.dialect)
		}
	}
}

// needed reports whether some value comes to a schema.
func (a *assembler) needed(n *jsondoc.Node) bool {
	return a.bundle.cut == nil || a.bundle.cut.marks.at(n) != nil
}

// reference returns the target of $ref, or what stands in for one that is missing.
func (a *assembler) reference(n *jsondoc.Node) *jsonschema.Schema {
	to, base := a.bundle.target(n)
	if to != nil {
		return a.target(to)
	}
	if address, fragment, _ := strings.Cut(join(base, refOf(n, "$ref")), "#"); isMetaschema(address) {
		meta, err := newCompiler(false, nil).Compile(address)
		a.want(err == nil && fragment == "")
		return meta
	}
	a.want(a.assume != nothing)
	return always(a.assume == allowsAll)
}

func (a *assembler) target(n *jsondoc.Node) *jsonschema.Schema {
	if known, ok := a.targets[n]; ok {
		a.count(known.schemas)
		return known.schema
	}
	if a.targets == nil {
		a.targets = map[*jsondoc.Node]target{}
	}
	s, before := blank(), a.schemas
	a.targets[n] = target{s, maxVisits} // inside itself it has no end
	a.fill(s, n)
	a.targets[n] = target{s, a.schemas - before}
	return s
}

// applicator sets a keyword of n that holds schemas.
func (a *assembler) applicator(s *jsonschema.Schema, n *jsondoc.Node, m jsondoc.Member, d Dialect) {
	switch v := m.Value; m.Name {
	case "allOf":
		s.AllOf = append(s.AllOf, a.list(v)...)
	case "anyOf":
		s.AnyOf = a.list(v)
	case "oneOf":
		s.OneOf = a.list(v)
	case "not":
		s.Not = a.schema(v)
	case "if":
		s.If = a.schema(v)
	case "then":
		s.Then = a.schema(v)
	case "else":
		s.Else = a.schema(v)
	case "properties":
		s.Properties = a.named(v)
	case "patternProperties":
		s.PatternProperties = a.byPattern(v)
	case "additionalProperties":
		s.AdditionalProperties = a.rest(v)
	case "unevaluatedProperties":
		s.UnevaluatedProperties = a.schema(v)
	case "propertyNames":
		s.PropertyNames = a.schema(v)
	case "dependentSchemas":
		s.DependentSchemas = a.named(v)
	case "dependencies":
		s.Dependencies = a.dependencies(v)
	case "prefixItems":
		s.PrefixItems = a.list(v)
	case "items":
		a.items(s, n, v, d)
	case "unevaluatedItems":
		s.UnevaluatedItems = a.schema(v)
	case "contains":
		s.Contains, s.ContainsEval = a.schema(v), d >= Draft2020
	}
}

func (a *assembler) list(v *jsondoc.Node) []*jsonschema.Schema {
	a.want(v.Kind == jsondoc.Array)
	list := make([]*jsonschema.Schema, len(v.Items))
	for i, item := range v.Items {
		list[i] = a.schema(item)
	}
	return list
}

func (a *assembler) named(v *jsondoc.Node) map[string]*jsonschema.Schema {
	a.want(v.Kind == jsondoc.Object)
	named := map[string]*jsonschema.Schema{}
	for _, m := range v.Members {
		if a.needed(m.Value) {
			named[m.Name] = a.schema(m.Value)
		}
	}
	return named
}

// byPattern gives up at a pattern that Go's regexp cannot match.
func (a *assembler) byPattern(v *jsondoc.Node) map[*regexp.Regexp]*jsonschema.Schema {
	schemas := map[*regexp.Regexp]*jsonschema.Schema{}
	for pattern, s := range a.named(v) {
		m, _ := a.patterns.compile(pattern)
		if m, ok := m.(linear); a.want(ok) {
			schemas[m.re] = s
		}
	}
	return schemas
}

// rest returns additionalProperties or additionalItems: a bool or a schema.
func (a *assembler) rest(v *jsondoc.Node) any {
	if v.Kind == jsondoc.Bool {
		return v.Bool
	}
	return a.schema(v)
}

func (a *assembler) dependencies(v *jsondoc.Node) map[string]any {
	a.want(v.Kind == jsondoc.Object)
	all := map[string]any{}
	for _, m := range v.Members {
		if isSchema(m.Value) {
			all[m.Name] = a.schema(m.Value)
		} else {
			all[m.Name] = a.texts(m.Value)
		}
	}
	return all
}

func (a *assembler) items(s *jsonschema.Schema, n, v *jsondoc.Node, d Dialect) {
	switch {
	case d >= Draft2020:
		s.Items2020 = a.schema(v)
	case v.Kind != jsondoc.Array:
		s.Items = a.schema(v)
	default:
		s.Items = a.list(v)
		if rest := n.Get("additionalItems"); rest != nil {
			s.AdditionalItems = a.rest(rest)
		}
	}
}
