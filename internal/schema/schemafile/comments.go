package schemafile

import "bytes"

// blankComments replaces the // and /* */ comments of a JSON text with spaces,
// which keeps all positions. A text without comments is not copied.
func blankComments(file string, text []byte) ([]byte, error) {
	out, copied := text, false
	for i := 0; i < len(text); i++ {
		if text[i] == '"' {
			i = stringEnd(text, i)
			continue
		}
		length := commentLength(text[i:])
		if length == 0 {
			continue
		}
		if length < 0 {
			return nil, errorAt(file, text, i, "the comment is not closed: add */")
		}
		if !copied {
			out, copied = bytes.Clone(text), true
		}
		for j := i; j < i+length; j++ {
			if out[j] != '\n' {
				out[j] = ' '
			}
		}
		i += length - 1
	}
	return out, nil
}

// stringEnd returns the offset of the quote that closes the string at start, or
// of the end of its line.
func stringEnd(text []byte, start int) int {
	for i := start + 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case text[start], '\n':
			return i
		}
	}
	return len(text)
}

// commentLength returns the length of the comment that text starts with: 0 if
// there is none, -1 if it is not closed.
func commentLength(text []byte) int {
	switch {
	case len(text) < 2 || text[0] != '/':
	case text[1] == '/':
		if end := bytes.IndexAny(text, "\r\n"); end >= 0 {
			return end
		}
		return len(text)
	case text[1] == '*':
		if end := bytes.Index(text[2:], []byte("*/")); end >= 0 {
			return end + 4
		}
		return -1
	}
	return 0
}

// skipComments returns text from its first token on.
func skipComments(text []byte) []byte {
	for {
		text = bytes.TrimLeft(text, whitespace)
		length := commentLength(text)
		if length <= 0 {
			return text
		}
		text = text[length:]
	}
}

const whitespace = " \t\r\n"
