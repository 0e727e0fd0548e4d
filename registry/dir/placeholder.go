package dir

import "strings"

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

// expand replaces each placeholder of a text.
func expand(text string, value func(name string, deep bool) string) string {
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

// widen turns a path with placeholders into the glob of all that it matches.
func widen(path string) string {
	return expand(path, func(_ string, deep bool) string {
		if deep {
			return "**/*"
		}
		return "*"
	})
}

// placeholders lists the names in a text.
func placeholders(text string) []string {
	var names []string
	expand(text, func(name string, _ bool) string {
		names = append(names, name)
		return ""
	})
	return names
}
