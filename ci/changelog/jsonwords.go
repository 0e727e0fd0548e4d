package changelog

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/text"
)

func isDefinitions(keyword string) bool { return keyword == "$defs" || keyword == "definitions" }

// shown is a statement's value for words, or nil if it is absent.
func (s statement) shown() *node {
	if s.Node == nil {
		return nil
	}
	return fromJSON(s.keyword, s.Node)
}

func kindOf(was, is statement) report.ChangeKind {
	switch {
	case was.Node == nil:
		return report.Added
	case is.Node == nil:
		return report.Removed
	}
	return report.Changed
}

func propertyWords(at place, required bool, was, is statement) string {
	need := "optional"
	if required {
		need = "required"
	}
	return fmt.Sprintf("%s property %q %s%s", need, at.name, kindOf(was, is), typed(cmp.Or(is, was)))
}

// typed is the type of a sub-schema that came or went.
func typed(s statement) string {
	if n := cmp.Or(s.Get("type"), s.Get("$ref")); n != nil {
		return ": " + brief(fromJSON("", n))
	}
	if s.Get("enum") != nil || s.Get("const") != nil {
		return ": listed values"
	}
	var branches []string
	for _, b := range slices.Concat(s.ItemsOf("anyOf"), s.ItemsOf("oneOf")) {
		branches = append(branches, about(s.part(b)))
	}
	if len(branches) == 0 {
		return ""
	}
	return ": " + text.Clip(strings.Join(branches, " or "), maxBrief)
}

// valueWords words a value of an enumeration that came or went.
func valueWords(at place, was, is statement) string {
	s, words := cmp.Or(is, was), "value %s%s %s"
	if s.keyword != "enum" {
		words = "known value %s of the open enum%s %s"
	}
	return fmt.Sprintf(words, text.Clip(string(s.Canonical()), maxBrief), of(at.name), kindOf(was, is))
}

// entryWords is keywordWords for an entry.
func entryWords(at place, k key, was, is statement) string {
	switch kind, below := kindOf(was, is), at.below(k, cmp.Or(is, was)); {
	case k.keyword == "required" && kind == report.Added:
		return fmt.Sprintf("property %q became required", join(at.name, k.name))
	case k.keyword == "required":
		return fmt.Sprintf("property %q became optional", join(at.name, k.name))
	case isDefinitions(k.keyword):
		return fmt.Sprintf("definition %q %s", below.name, kind)
	case strings.HasPrefix(k.keyword, "depend"):
		return fromTo(kind, k.keyword+of(join(at.name, k.name)), was.shown(), is.shown())
	default:
		return fromTo(kind, "schema"+of(below.name), was.shown(), is.shown())
	}
}

// keywordWords words a change of one statement as a whole.
func keywordWords(at place, k key, was, is statement) string {
	kind, keyword, place, old, new := kindOf(was, is), k.keyword, at.name, was.shown(), is.shown()
	switch {
	case k.entry:
		return entryWords(at, k, was, is)
	case kind == report.Changed && was.keyword != is.keyword:
		return fmt.Sprintf("%s %s%s became %s %s", was.keyword, brief(old), of(place), is.keyword, brief(new))
	case keyword == "enum" && kind == report.Added:
		return fmt.Sprintf("values%s limited to %s", of(place), brief(new))
	case keyword == "enum" && kind == report.Removed:
		return fmt.Sprintf("values%s no longer limited to %s", of(place), brief(old))
	case keyword == "additionalProperties" && kind == report.Added && new.text == "false":
		return fmt.Sprintf("%s closed to other properties", named(place))
	case keyword == "additionalProperties" && kind == report.Removed && old.text == "false":
		return fmt.Sprintf("%s opened to other properties", named(place))
	case keyword == "deprecated" && kind == report.Added && new.text == "true" && place != "":
		return fmt.Sprintf("%q deprecated", place)
	case at.turned() || !limits(keyword):
		return fromTo(kind, keyword+of(place), old, new)
	}
	return fromTo(kind, keyword+of(place), old, new) + tendency(kind, keyword, old, new)
}

// named is a place by itself.
func named(place string) string {
	if place == "" {
		return "event"
	}
	return strconv.Quote(place)
}

func bounds(keyword string) (lower, upper bool) {
	return slices.Contains([]string{"minimum", "exclusiveMinimum", "minLength", "minItems", "minProperties", "minContains"}, keyword),
		slices.Contains([]string{"maximum", "exclusiveMaximum", "maxLength", "maxItems", "maxProperties", "maxContains"}, keyword)
}

// limits reports whether a keyword takes values away by its own value alone.
func limits(keyword string) bool {
	lower, upper := bounds(keyword)
	return lower || upper || slices.Contains([]string{"pattern", "format", "multipleOf", "const", "type", "uniqueItems"}, keyword)
}

// tendency tells whether a bound allows more than before or less.
func tendency(kind report.ChangeKind, keyword string, old, new *node) string {
	lower, upper := bounds(keyword)
	switch {
	case keyword != "const" && cmp.Or(new, old).text == "false":
		return ""
	case kind == report.Added:
		return ", which accepts fewer values"
	case kind == report.Removed:
		return ", which accepts more values"
	case !upper && !lower:
		return ""
	}
	was, ok := number(old.text)
	is, okay := number(new.text)
	if !ok || !okay {
		return ""
	}
	if (is.Cmp(was) > 0) == upper {
		return ", which accepts more values"
	}
	return ", which accepts fewer values"
}

// number reads a number short enough to compare.
func number(text string) (*big.Rat, bool) {
	if len(text) > 40 || strings.ContainsAny(text, "eE/") {
		return nil, false
	}
	return (&big.Rat{}).SetString(text)
}
