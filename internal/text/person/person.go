// Package person compares the names of people and teams.
package person

import (
	"strings"
	"unicode"
)

// Key is a name as it is compared: without case, spaces, invisible characters and a leading @.
func Key(name string) string {
	return strings.TrimLeft(strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) {
			return -1
		}
		return unicode.ToLower(unicode.ToUpper(r))
	}, name), "@")
}
