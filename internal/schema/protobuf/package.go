package protobuf

import (
	"regexp"
	"strings"
)

// Package returns the package that a text declares, or "". It does not parse the text.
func Package(text []byte) string {
	var code []byte // without comments and strings
	for len(text) > 0 {
		n := gap(text)
		if n == 0 {
			if n = max(token(text), 1); text[0] != '"' && text[0] != '\'' {
				code = append(code, text[:n]...)
			}
		}
		code, text = append(code, ' '), text[n:]
	}
	statement := regexp.MustCompile(`(?:^|[;}])\s*package\s+([\w.\s]+);`).FindSubmatch(code)
	if statement == nil {
		return ""
	}
	return strings.Join(strings.Fields(string(statement[1])), "")
}
