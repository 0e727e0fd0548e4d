package yamltree

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
)

// withoutVersion turns a %YAML directive into a comment: the parser refuses 1.2.
func withoutVersion(text []byte) []byte {
	offset := 0
	for line := range bytes.Lines(text) {
		if bytes.HasPrefix(line, []byte("%YAML ")) {
			text = bytes.Clone(text)
			text[offset] = '#'
		} else if content := bytes.TrimSpace(line); len(content) > 0 && content[0] != '#' {
			break
		}
		offset += len(line)
	}
	return text
}

// needsMask reports whether the parser refuses a character or, following
// YAML 1.1, takes it for a line break. In stored files these are ordinary text.
func needsMask(r rune) bool {
	return r < ' ' && r != '\t' && r != '\n' && r != '\r' || r >= 0x7f && r <= 0x9f ||
		r == '\u2028' || r == '\u2029' || r == 0xfeff || r == 0xfffe || r == 0xffff
}

// maskOffset moves a character into the last private-use plane.
const maskOffset = 0x100000

// mask replaces characters one for one, so that lines and columns stay.
func mask(text []byte) []byte {
	return bytes.Map(func(r rune) rune {
		if needsMask(r) {
			return r + maskOffset
		}
		return r
	}, text)
}

// unmask undoes mask in all scalars of a document.
func unmask(node *yaml.Node) {
	node.Value = strings.Map(func(r rune) rune {
		if r >= maskOffset && needsMask(r-maskOffset) {
			return r - maskOffset
		}
		return r
	}, node.Value)
	for _, child := range node.Content {
		unmask(child)
	}
}

// validPrefix returns the text before the first invalid UTF-8.
func validPrefix(text []byte) []byte {
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRune(text[at:])
		if r == utf8.RuneError && size == 1 {
			return text[:at]
		}
		at += size
	}
	return text
}
