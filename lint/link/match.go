package link

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/internal/naming"
)

// This file unifies and instantiates types and signatures, which summaries hold as text.
// A type parameter is written ‹0›, ‹1› … in such a text. Each generic declaration numbers its own
// parameters from 0, so the ‹0› of a text and the ‹0› of a pattern are unrelated.

func hasTypeParam(text string) bool        { return strings.Contains(text, naming.TypeParamOpen) }
func startsWithTypeParam(text string) bool { return strings.HasPrefix(text, naming.TypeParamOpen) }

// cutTypeParam splits a text that starts with a type parameter into the parameter's number and the rest.
func cutTypeParam(text string) (number, rest string) {
	number, rest, _ = strings.Cut(strings.TrimPrefix(text, naming.TypeParamOpen), naming.TypeParamClose)
	return number, rest
}

// substitute replaces the type parameters in a text by their arguments. A parameter without an argument stays.
func substitute(text string, args []string) string {
	if len(args) == 0 || !hasTypeParam(text) {
		return text
	}
	var b strings.Builder
	for {
		start := strings.Index(text, naming.TypeParamOpen)
		if start < 0 {
			return b.String() + text
		}
		b.WriteString(text[:start])
		number, rest := cutTypeParam(text[start:])
		if i, err := strconv.Atoi(number); err == nil && i < len(args) {
			b.WriteString(args[i])
		} else {
			b.WriteString(naming.TypeParamOpen + number + naming.TypeParamClose)
		}
		text = rest
	}
}

// substituteAll applies substitute to each text.
func substituteAll(texts, args []string) []string {
	if len(args) == 0 {
		return texts
	}
	replaced := make([]string, len(texts))
	for i, text := range texts {
		replaced[i] = substitute(text, args)
	}
	return replaced
}

// substituteBound is substituteAll for the types that match has bound. An unbound parameter stays.
// A bound type may contain parameters of the matched text, which are not replaced in turn.
func substituteBound(texts, bound []string) []string {
	args := make([]string, len(bound))
	for number, typ := range bound {
		args[number] = cmp.Or(typ, naming.TypeParam(number))
	}
	return substituteAll(texts, args)
}

// match reports whether a text is an instance of a pattern, and stores the type for each
// parameter of the pattern in bound. A type parameter in the text matches any type.
//
//	match("Save(Order)", "Save(‹0›)", bound) // true, and bound[0] is "Order"
//
// The caller gives bound one entry for each parameter of the pattern: the type if it is known, or else "".
// A parameter without an entry matches nothing. A failed match may leave some entries filled.
func match(text, pattern string, bound []string) bool {
	for pattern != "" {
		switch {
		case startsWithTypeParam(pattern):
			number, rest := cutTypeParam(pattern)
			length := typeLength(text) // the parameter stands for the type at the start of the text
			if length == 0 || !bindTypeParam(bound, number, text[:length]) {
				return false
			}
			text, pattern = text[length:], rest
		case startsWithTypeParam(text):
			_, rest := cutTypeParam(text) // a parameter of the text is not bound, so its number does not matter
			length := typeLength(pattern)
			if length == 0 {
				return false
			}
			text, pattern = rest, pattern[length:]
		case text == "" || text[0] != pattern[0]:
			return false
		default:
			text, pattern = text[1:], pattern[1:]
		}
	}
	return text == ""
}

// bindTypeParam binds a parameter of the pattern to a type from the text, which may be one of the text's own
// parameters. It reports false if the parameter has no entry in bound, or is bound to another type.
func bindTypeParam(bound []string, number, typ string) bool {
	i, err := strconv.Atoi(number)
	if err != nil || i >= len(bound) {
		return false
	}
	switch earlier := bound[i]; {
	case earlier == "", startsWithTypeParam(earlier): // unbound, or bound to a parameter of the text, which gives way
		bound[i] = typ
		return true
	case startsWithTypeParam(typ): // a parameter of the text matches any type, and so the earlier one
		return true
	default:
		return earlier == typ
	}
}

// matchAll applies match to two lists of type arguments. An empty list matches any list.
func matchAll(texts, patterns, bound []string) bool {
	if len(texts) != len(patterns) {
		return len(texts) == 0 || len(patterns) == 0
	}
	for i := range texts {
		if !match(texts[i], patterns[i], bound) {
			return false
		}
	}
	return true
}

// typeLength returns the length of the type at the start of a text.
func typeLength(text string) int {
	depth := 0
	for i := range len(text) {
		switch text[i] {
		case '(', '[', '{':
			depth++
		case ')', ']', '}':
			if depth == 0 {
				return i
			}
			depth--
		case ',', ';':
			if depth == 0 {
				return i
			}
		}
	}
	return len(text)
}

// methodName returns the name at the start of a signature.
func methodName(signature string) string {
	name, _, _ := strings.Cut(signature, "(")
	return name
}
