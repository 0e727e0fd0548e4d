package yamldoc

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/syntax/textenc"
)

// This file accepts what stored files may contain although YAML forbids it or
// the parser refuses it.

// maxRepairBytes bounds the text that is parsed again, as each repair needs a parse.
const maxRepairBytes = 8 << 20

// repair returns the text without the syntax error err, or nil if err is not
// one of the tolerated errors. Lines keep their numbers.
func repair(raw []byte, err error) []byte {
	syntax, ok := errors.AsType[*Error](err)
	text, notText := textenc.ToUTF8(raw)
	if !ok || notText != nil {
		return nil
	}
	at := 0
	for range syntax.Position.Line - 1 {
		at += bytes.IndexByte(text[at:], '\n') + 1
	}
	if at += syntax.Position.Column - 1; at < 0 || at >= len(text) {
		return nil
	}
	before, after := text[:at], text[at:]
	switch syntax.Problem {
	case "found a comment without preceding whitespace": // "a"#comment
		return slices.Concat(before, []byte(" "), after)
	case "could not find expected ':'": // a value below its key, not indented
		if bytes.HasSuffix(bytes.TrimSpace(before), []byte(":")) {
			return slices.Concat(before, []byte(" "), after)
		}
	case "found a tab character where an indentation space is expected": // spaces, then a tab
		if bytes.HasSuffix(before, []byte(" ")) && after[0] == '\t' {
			return slices.Concat(before, after[1:])
		}
	case "found invalid Unicode character escape code": // JSON's surrogate pair
		var high, low rune
		if _, err := fmt.Fscanf(bytes.NewReader(after), `%4x\u%4x`, &high, &low); err == nil && utf16.DecodeRune(high, low) > 0xffff && at > 0 {
			return slices.Concat(before[:at-1], fmt.Appendf(nil, "U%08x", utf16.DecodeRune(high, low)), after[len(`d83d\ude00`):])
		}
	case "did not find expected ',' or '}'": // {key:[value]}
		if key := regexp.MustCompile(`[{,]\s*[\w./-]+:[\[{]`).FindIndex(after); key != nil {
			return slices.Insert(slices.Clone(text), at+key[1]-1, ' ')
		}
	}
	return nil
}

// splitCompactMembers reads {key:value} as {key: value}. In YAML it is one key
// without a value.
func splitCompactMembers(node *yaml.Node) {
	for _, child := range node.Content {
		splitCompactMembers(child)
	}
	if node.Kind != yaml.MappingNode || node.Style&yaml.FlowStyle == 0 {
		return
	}
	for pair := range slices.Chunk(node.Content, 2) {
		key, value := pair[0], pair[1]
		name, rest, compact := strings.Cut(key.Value, ":")
		if !compact || key.Style != 0 || !isNull(value) || value.Value != "" {
			continue
		}
		var parsed yaml.Node
		if yaml.Unmarshal([]byte(rest), &parsed) == nil && len(parsed.Content) == 1 && parsed.Content[0].Kind == yaml.ScalarNode {
			*value = *parsed.Content[0]
			key.Value, value.Line, value.Column = name, key.Line, key.Column+len(name)+1
		}
	}
}
