// Package pathpattern reads globs with placeholders, such as events/{subject...}/{version}.
package pathpattern

import (
	"fmt"
	"regexp"
	"strings"
)

const wordChars = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz"

// placeholder parses the {name} or {name...} that text begins with. The name is
// empty if there is none.
func placeholder(text string) (name string, deep bool, size int) {
	rest, opened := strings.CutPrefix(text, "{")
	if !opened {
		return "", false, 0
	}
	inner, _, closed := strings.Cut(rest, "}")
	name, deep = strings.CutSuffix(inner, "...")
	if !closed || name == "" || strings.Trim(name, wordChars) != "" {
		return "", false, 0
	}
	return name, deep, len("{}") + len(inner)
}

// Expand replaces each placeholder of a text.
func Expand(text string, value func(name string, deep bool) string) string {
	var b strings.Builder
	for text != "" {
		used := 1
		if name, deep, size := placeholder(text); name != "" {
			used = size
			b.WriteString(value(name, deep))
		} else {
			b.WriteByte(text[0])
		}
		text = text[used:]
	}
	return b.String()
}

// Glob turns a path with placeholders into the glob of all that it matches.
func Glob(path string) string {
	return Expand(path, func(_ string, deep bool) string {
		if deep {
			return "**/*"
		}
		return "*"
	})
}

// Names lists the names in a text.
func Names(text string) []string {
	var names []string
	Expand(text, func(name string, _ bool) string {
		names = append(names, name)
		return ""
	})
	return names
}

// Regexp turns a glob with placeholders into a regular expression.
func Regexp(glob string) string {
	var b strings.Builder
	alternatives := 0
	for rest := glob; rest != ""; {
		used := 1
		switch name, deep, size := placeholder(rest); {
		case deep:
			used = size
			fmt.Fprintf(&b, "(?P<%s>.+)", name)
		case name != "":
			used = size
			fmt.Fprintf(&b, "(?P<%s>[^/]+)", name)
		case strings.HasPrefix(rest, "**/"):
			used = 3
			b.WriteString("(?:.*/)?")
		case strings.HasPrefix(rest, "**"):
			used = 2
			b.WriteString(".*")
		case rest[0] == '*':
			b.WriteString("[^/]*")
		case rest[0] == '?':
			b.WriteString("[^/]")
		case rest[0] == '[':
			used = max(strings.IndexByte(rest, ']')+1, 1)
			b.WriteString(strings.Replace(rest[:used], "[!", "[^", 1))
		case rest[0] == '{':
			alternatives++
			b.WriteString("(?:")
		case rest[0] == '}' && alternatives > 0:
			alternatives--
			b.WriteString(")")
		case rest[0] == ',' && alternatives > 0:
			b.WriteString("|")
		default:
			b.WriteString(regexp.QuoteMeta(rest[:1]))
		}
		rest = rest[used:]
	}
	return b.String()
}
