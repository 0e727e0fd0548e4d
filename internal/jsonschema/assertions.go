package jsonschema

import (
	"encoding/json"
	"math/big"

	"github.com/santhosh-tekuri/jsonschema/v5"

	"github.com/evctl/evctl/internal/jsondoc"
)

// assertion sets a keyword of n that holds no schemas, if it asserts anything.
func (a *assembler) assertion(s *jsonschema.Schema, n *jsondoc.Node, m jsondoc.Member, doc *document) {
	switch v := m.Value; m.Name {
	case "type":
		s.Types = a.texts(v)
	case "const":
		s.Constant = []any{a.value(v)}
	case "enum":
		if s.Enum, _ = a.value(v).([]any); a.want(v.Kind == jsondoc.Array) && len(v.Items) == 0 {
			s.AllOf = append(s.AllOf, always(false)) // v5 reads an empty list as no list
		}
	case openEnum:
		if a.writer && len(v.Items) > 0 {
			s.AllOf = append(s.AllOf, a.open(v))
		}
	case "required":
		if v.Kind != jsondoc.Bool { // of draft 3, which no later one reads
			s.Required = a.texts(v)
		}
	case "dependentRequired":
		if doc.dialect >= Draft2019 {
			s.DependentRequired = a.textsByName(v)
		}
	case "uniqueItems":
		s.UniqueItems = a.want(v.Kind == jsondoc.Bool) && v.Bool
	case "pattern":
		a.want(v.Kind == jsondoc.String)
		checkText(s, m.Name, a.patterns.check(v.Text))
	case "format":
		if a.bundle.sem.AssertFormats {
			checkText(s, m.Name, formatFirst(FormatIn(doc.dialect, v.Text)))
		}
	case "contentEncoding", "contentMediaType":
		a.want(!a.bundle.sem.AssertFormats)
	case "$schema":
		declared, known := dialectOf(v.Text)
		a.want((!known || declared == doc.dialect) && a.bundle.addresses[v.Text] == nil)
	case "$vocabulary":
		a.lost = true
	default:
		a.bound(s, n, m, doc.dialect)
	}
}

// bound sets a keyword of n whose value is a number.
func (a *assembler) bound(s *jsonschema.Schema, n *jsondoc.Node, m jsondoc.Member, d Dialect) {
	if field := countOf(s, m.Name, d); field != nil {
		count, err := clampCount(json.Number(m.Value.Text)).Float64()
		a.want(m.Value.Kind == jsondoc.Number && err == nil)
		*field = int(count)
	}
	if field := numberOf(s, n, m.Name); field != nil && m.Value.Kind != jsondoc.Bool {
		if a.want(m.Value.Kind == jsondoc.Number && checkNumber(m.Value.Text) == nil) {
			*field, _ = new(big.Rat).SetString(m.Value.Text)
		}
	}
}

// countOf returns the field for a keyword that counts, or nil.
func countOf(s *jsonschema.Schema, keyword string, d Dialect) *int {
	switch {
	case keyword == "minLength":
		return &s.MinLength
	case keyword == "maxLength":
		return &s.MaxLength
	case keyword == "minItems":
		return &s.MinItems
	case keyword == "maxItems":
		return &s.MaxItems
	case keyword == "minProperties":
		return &s.MinProperties
	case keyword == "maxProperties":
		return &s.MaxProperties
	case keyword == "minContains" && d >= Draft2019:
		return &s.MinContains
	case keyword == "maxContains" && d >= Draft2019:
		return &s.MaxContains
	}
	return nil
}

// numberOf returns the field for a keyword of n about numbers, or nil. In
// draft 4 a boolean beside a bound makes it exclusive.
func numberOf(s *jsonschema.Schema, n *jsondoc.Node, keyword string) **big.Rat {
	switch {
	case keyword == "exclusiveMinimum", keyword == "minimum" && isTrue(n.Get("exclusiveMinimum")):
		return &s.ExclusiveMinimum
	case keyword == "exclusiveMaximum", keyword == "maximum" && isTrue(n.Get("exclusiveMaximum")):
		return &s.ExclusiveMaximum
	case keyword == "minimum":
		return &s.Minimum
	case keyword == "maximum":
		return &s.Maximum
	case keyword == "multipleOf":
		return &s.MultipleOf
	}
	return nil
}

func (a *assembler) value(v *jsondoc.Node) any {
	a.want(checkNumbers(v) == nil)
	return plainValue(v)
}

// texts reads a list of strings, or a single one.
func (a *assembler) texts(v *jsondoc.Node) []string {
	if v.Kind == jsondoc.String {
		return []string{v.Text}
	}
	a.want(v.Kind == jsondoc.Array)
	list := make([]string, len(v.Items))
	for i, item := range v.Items {
		a.want(item.Kind == jsondoc.String)
		list[i] = item.Text
	}
	return list
}

func (a *assembler) textsByName(v *jsondoc.Node) map[string][]string {
	a.want(v.Kind == jsondoc.Object)
	lists := map[string][]string{}
	for _, m := range v.Members {
		lists[m.Name] = a.texts(m.Value)
	}
	return lists
}

// open returns a schema for the values, and for all values of types that do not
// occur among them.
func (a *assembler) open(list *jsondoc.Node) *jsonschema.Schema {
	s := blank()
	s.If, s.Then = blank(), blank()
	for _, item := range list.Items {
		s.If.Types = append(s.If.Types, item.Kind.String())
	}
	s.Then.Enum = a.value(list).([]any)
	return s
}

// A textCheck is a keyword about strings that v5 has no field for: a format, or
// a pattern of ECMA-262.
type textCheck func(string) bool

// checkText adds a check, if there is one.
func checkText(s *jsonschema.Schema, keyword string, check textCheck) {
	if check == nil {
		return
	}
	if s.Extensions == nil {
		s.Extensions = map[string]jsonschema.ExtSchema{}
	}
	s.Extensions[keyword] = check
}

// Validate implements jsonschema.ExtSchema.
func (check textCheck) Validate(ctx jsonschema.ValidationContext, v any) error {
	if text, ok := v.(string); ok && !check(text) {
		return ctx.Error("", "refused")
	}
	return nil
}
