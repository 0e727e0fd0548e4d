package schemafile

import (
	"bytes"
	"iter"
	"strings"
)

// TopLevel yields the top-level keys of a JSON or YAML file in UTF-8, each with the text
// from its value to the end of the file. It scans only as far as the caller asks, and
// passes over syntax errors.
func TopLevel(file string, text []byte) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		if start := skipComments(text); bytes.HasPrefix(start, []byte("{")) {
			keysInBraces(start, yield)
		} else if !strings.HasSuffix(strings.ToLower(file), ".json") {
			keysInLines(text, yield)
		}
	}
}

// keysInBraces scans the members of a JSON object or a YAML flow mapping.
func keysInBraces(text []byte, yield func(string, []byte) bool) {
	depth, last := 0, byte(0) // last is the previous byte that is not whitespace
	for i := 0; i < len(text); i++ {
		c := text[i]
		if c <= ' ' {
			continue
		}
		if c == '/' {
			if length := commentLength(text[i:]); length < 0 {
				return
			} else if length > 0 && last != ':' { // after a colon, // is part of an unquoted URL
				i += length - 1
				continue
			}
		}
		if depth == 1 && last != ':' && (c == '"' || c == '$' || last == '{' || last == ',') {
			if key, value, ok := cutKey(text[i:]); ok && !yield(key, value) {
				return
			}
		}
		switch last = c; c {
		case '"':
			i = stringEnd(text, i)
		case '{', '[':
			depth++
		case '}', ']':
			if depth--; depth == 0 {
				return
			}
		}
	}
}

// keysInLines scans the lines of YAML that are indented like the first key.
func keysInLines(text []byte, yield func(string, []byte) bool) {
	rootIndent, end := -1, 0
	for line := range bytes.Lines(text) {
		if end += len(line); rootIndent == 0 && line[0] == ' ' {
			continue
		}
		content := bytes.TrimLeft(line, whitespace)
		if len(content) == 0 || content[0] == '#' || content[0] == '%' || bytes.HasPrefix(line, []byte("---")) {
			continue
		}
		indent, rest := len(line)-len(content), text[end-len(content):]
		if rootIndent < 0 {
			if content[0] == '{' {
				keysInBraces(rest, yield)
				return
			}
			rootIndent = indent
		}
		if indent != rootIndent {
			continue
		}
		if key, value, ok := cutKey(rest); ok && !yield(key, value) {
			return
		}
	}
}

// cutKey splits a text that starts with a key, in quotes or not, and a colon.
func cutKey(text []byte) (key string, value []byte, ok bool) {
	const maxLength = 300
	start, stops := 0, ":\n{}[],"
	if text[0] == '"' || text[0] == '\'' {
		start, stops = 1, string(text[:1])+"\n"
	}
	length := bytes.IndexAny(text[start:min(len(text), maxLength)], stops)
	if length < 0 {
		return "", nil, false
	}
	if value, ok = bytes.CutPrefix(bytes.TrimLeft(text[2*start+length:], whitespace), []byte(":")); !ok {
		return "", nil, false
	}
	return strings.TrimSpace(string(text[start : start+length])), bytes.TrimLeft(value, whitespace), true
}
