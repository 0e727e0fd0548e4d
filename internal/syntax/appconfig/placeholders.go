package appconfig

import (
	"cmp"
	"regexp"
	"strings"
)

// placeholder matches ${name} and ${name:default}, without a placeholder inside.
var placeholder = regexp.MustCompile(`\$\{([^${}:]+)(?::([^${}]*))?\}`)

const maxPlaceholders = 20

// Expand replaces the placeholders of a text with properties or defaults. It returns "" if one has neither.
func Expand(text string, property func(name string) string) string {
	for range maxPlaceholders {
		match := placeholder.FindStringSubmatch(text)
		if match == nil {
			return text
		}
		value := cmp.Or(property(match[1]), match[2])
		if value == "" {
			break
		}
		text = strings.Replace(text, match[0], value, 1)
	}
	return ""
}
