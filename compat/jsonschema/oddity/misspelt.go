package oddity

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules/schema"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text/suggest"
)

// misspelt reports names that are almost a keyword of the draft, with a value
// that this keyword takes.
func misspelt(doc *jsondoc.Document, d jsonschema.Dialect) []evctl.Finding {
	s := speller{draft: d, meant: map[use]string{}}
	var findings []evctl.Finding
	jsonschema.Walk(doc, d, func(n *jsondoc.Node) {
		for _, m := range n.Members {
			meant := s.correct(m)
			if meant == "" {
				continue
			}
			key := doc.Key(m)
			f := schema.MisspeltKeyword.At(doc.Position(key.Start, key.End), "keyword %q has no effect: did you mean %q?", m.Name, meant)
			f.Path, f.Key = doc.PointerTo(m.Value), m.Name
			f.Remedy = fmt.Sprintf("write %s, or prefix a custom keyword with x-", meant)
			findings = append(findings, f)
		}
	})
	return findings
}

// A speller looks at each name of a document once, and at the commonest not at all.
type speller struct {
	draft jsonschema.Dialect
	words []word
	meant map[use]string
}

type use struct {
	name string
	kind jsondoc.Kind
}

// correct is meantBy.
func (s *speller) correct(m jsondoc.Member) string {
	switch m.Name {
	case "type", "description", "title", "properties", "additionalProperties", "required", "items", "enum", "default", "$ref", "$schema",
		"format", "pattern", "minimum", "maximum", "minLength", "maxLength", "minItems", "definitions", "anyOf", "oneOf", "allOf", "$id",
		"maxItems", "uniqueItems", "patternProperties", "minProperties", "not", "const", "examples", "if", "then", "else":
		return ""
	}
	if strings.HasPrefix(m.Name, "x-") || slices.Contains(foreign, m.Name) {
		return ""
	}
	u := use{m.Name, m.Value.Kind}
	meant, known := s.meant[u]
	if !known {
		if s.words == nil {
			s.words = vocabulary(s.draft)
		}
		meant = meantBy(m, s.words)
		s.meant[u] = meant
	}
	return meant
}

// A word is a keyword and the kinds of value that it takes.
type word struct {
	name  string
	kinds []jsondoc.Kind
}

// meantBy returns the keyword that a member was probably meant to be, or "".
func meantBy(m jsondoc.Member, words []word) string {
	if slices.ContainsFunc(words, func(w word) bool { return w.name == m.Name }) {
		return ""
	}
	best, name := "", plain(m.Name)
	for _, w := range words {
		if !strings.HasPrefix(name, w.name[:1]) || !slices.Contains(w.kinds, m.Value.Kind) {
			continue
		}
		if keyword := plain(w.name); alike(name, keyword) && (best == "" || keyword == name) {
			best = w.name
		}
	}
	return best
}

// alike reports whether a name is a slip from a keyword of the same initial: the
// same but for case, - and _, or some letters off. The shorter the keyword, the
// less it takes to arrive at another word.
func alike(name, keyword string) bool {
	if name == keyword {
		return true
	}
	if len(keyword) < 5 {
		return false
	}
	limit := 1
	switch {
	case len(keyword) >= 16:
		limit = 3
	case len(keyword) >= 10:
		limit = 2
	}
	apart := len(name) - len(keyword)
	return -limit <= apart && apart <= limit && suggest.Distance(name, keyword) <= limit
}

// plain returns a name without what alike makes no difference of.
func plain(name string) string {
	return strings.ToLower(strings.ReplaceAll(strings.ReplaceAll(name, "-", ""), "_", ""))
}

// vocabulary lists the keywords of a draft.
func vocabulary(d jsonschema.Dialect) []word {
	const (
		str, num, list, object = jsondoc.String, jsondoc.Number, jsondoc.Array, jsondoc.Object
	)
	schemas, truth := []jsondoc.Kind{object, jsondoc.Bool}, []jsondoc.Kind{jsondoc.Bool}
	text, number, array, named := []jsondoc.Kind{str}, []jsondoc.Kind{num}, []jsondoc.Kind{list}, []jsondoc.Kind{object}
	words := []word{
		{"$ref", text}, {"$schema", text}, {"title", text}, {"description", text}, {"format", text}, {"pattern", text},
		{"type", []jsondoc.Kind{str, list}}, {"enum", array}, {"required", array}, {"allOf", array}, {"anyOf", array}, {"oneOf", array},
		{"minimum", number}, {"maximum", number}, {"multipleOf", number}, {"minLength", number}, {"maxLength", number},
		{"minItems", number}, {"maxItems", number}, {"minProperties", number}, {"maxProperties", number},
		{"exclusiveMinimum", []jsondoc.Kind{num, jsondoc.Bool}}, {"exclusiveMaximum", []jsondoc.Kind{num, jsondoc.Bool}},
		{"uniqueItems", truth}, {"not", schemas}, {"additionalProperties", schemas},
		{"items", []jsondoc.Kind{object, list, jsondoc.Bool}}, {"properties", named}, {"patternProperties", named},
		{"definitions", named}, {"dependencies", named}, {"default", nil},
	}
	if d < jsonschema.Draft2020 {
		words = append(words, word{"additionalItems", schemas})
	}
	if d >= jsonschema.Draft6 {
		words = append(words, word{"contains", schemas}, word{"propertyNames", schemas}, word{"examples", array}, word{"const", nil}, word{"$id", text})
	} else {
		words = append(words, word{"id", text})
	}
	if d >= jsonschema.Draft7 {
		words = append(words, word{"if", schemas}, word{"then", schemas}, word{"else", schemas}, word{"readOnly", truth}, word{"writeOnly", truth},
			word{"$comment", text}, word{"contentEncoding", text}, word{"contentMediaType", text})
	}
	if d >= jsonschema.Draft2019 {
		words = append(words, word{"$defs", named}, word{"$anchor", text}, word{"$vocabulary", named}, word{"deprecated", truth},
			word{"dependentRequired", named}, word{"dependentSchemas", named}, word{"unevaluatedItems", schemas}, word{"unevaluatedProperties", schemas},
			word{"minContains", number}, word{"maxContains", number}, word{"contentSchema", schemas})
	}
	if d == jsonschema.Draft2019 {
		words = append(words, word{"$recursiveRef", text}, word{"$recursiveAnchor", truth})
	}
	if d >= jsonschema.Draft2020 {
		words = append(words, word{"prefixItems", array}, word{"$dynamicRef", text}, word{"$dynamicAnchor", text})
	}
	return words
}

// foreign lists names near a keyword that other drafts and widespread tools use
// on purpose.
var foreign = []string{
	"example", "extends", "disallow", "divisibleBy", "id", "$defs", "$id", "readonly", "nullable", "deprecated", "readOnly", "writeOnly",
	"additionalItems", "prefixItems", "dependentRequired", "dependentSchemas", "minContains", "maxContains", "$anchor", "$comment",
	"formatMinimum", "formatMaximum", "patternRequired", "propertyOrder", "types", "titles", "formats",
	"enumNames", "enumDescriptions", "patternErrorMessage", "markdownDescription", "tsType", "javaType", "constant",
}
