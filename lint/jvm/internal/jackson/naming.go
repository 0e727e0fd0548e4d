package jackson

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// A Naming is one of Jackson's naming strategies, by the name of its constant. The empty one changes no name.
type Naming string

// ParseNaming reads the name of a strategy's constant or class, which may be qualified.
// A qualified class outside Jackson is no known strategy.
func ParseNaming(text string) (Naming, bool) {
	isQualified := text != simpleName(text)
	if isQualified && !strings.Contains(text, "PropertyNamingStrateg") {
		return "", false
	}
	switch name := strings.ToUpper(Naming("SNAKE_CASE").Apply(strings.TrimSuffix(simpleName(text), "Strategy"))); name {
	case "LOWER_CAMEL_CASE", "PROPERTY_NAMING":
		return "", true
	case "SNAKE_CASE", "UPPER_SNAKE_CASE", "UPPER_CAMEL_CASE", "LOWER_CASE", "KEBAB_CASE", "LOWER_DOT_CASE":
		return Naming(name), true
	}
	return "", false
}

// Apply returns the name in JSON of a property that no annotation names.
func (n Naming) Apply(name string) string {
	switch n {
	case "SNAKE_CASE":
		return snakeCase(name)
	case "UPPER_SNAKE_CASE":
		return strings.ToUpper(snakeCase(name))
	case "UPPER_CAMEL_CASE":
		return changeFirst(name, unicode.ToUpper)
	case "LOWER_CASE":
		return strings.ToLower(name)
	case "KEBAB_CASE":
		return separate(name, '-')
	case "LOWER_DOT_CASE":
		return separate(name, '.')
	}
	return name
}

// snakeCase takes a run of capitals as the start of one word: "theURLPath" gives "the_urlpath".
func snakeCase(name string) string {
	var out []rune
	afterCapital := false
	for _, r := range strings.TrimPrefix(name, "_") {
		startsWord := unicode.IsUpper(r) && !afterCapital
		if startsWord && len(out) > 0 && out[len(out)-1] != '_' {
			out = append(out, '_')
		}
		out = append(out, unicode.ToLower(r))
		afterCapital = unicode.IsUpper(r)
	}
	return string(out)
}

// separate takes the last of a run of capitals as the start of the next word: "theURLPath" gives "the-url-path".
func separate(name string, separator rune) string {
	var out []rune
	capitals := 0
	for i, r := range name {
		lower := unicode.ToLower(r)
		if lower == r {
			if capitals > 1 {
				out = append(out[:len(out)-1], separator, out[len(out)-1])
			}
			capitals = 0
		} else {
			if capitals == 0 && i > 0 {
				out = append(out, separator)
			}
			capitals++
		}
		out = append(out, lower)
	}
	return string(out)
}

// GetterName returns the property that Jackson 2 sees in the name of a getter: "getURLPath" gives "urlpath".
func GetterName(method string) (string, bool) {
	stem, ok := cutPrefix(method, "get", "is")
	return lowerCapitals(stem), ok
}

// cutPrefix returns what follows one of some prefixes, if anything does.
func cutPrefix(text string, prefixes ...string) (stem string, ok bool) {
	for _, prefix := range prefixes {
		if stem, ok := strings.CutPrefix(text, prefix); ok && stem != "" {
			return stem, true
		}
	}
	return "", false
}

// lowerCapitals puts the leading capitals of a name into lower case.
func lowerCapitals(name string) string {
	rest := strings.TrimLeftFunc(name, unicode.IsUpper)
	return strings.ToLower(strings.TrimSuffix(name, rest)) + rest
}

func changeFirst(name string, change func(rune) rune) string {
	if name == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(name)
	return string(change(first)) + name[size:]
}
