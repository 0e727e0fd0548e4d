package protobuf

import (
	"math/big"
	"strconv"
	"strings"
	"unicode/utf8"
)

// relativeOption removes from an option's name the leading parts that it shares with the full
// name of its owner. That gives one name, qualified or not, without the option's declaration.
func relativeOption(path, owner string) string {
	name, isExtension := strings.CutPrefix(path, "(")
	if !isExtension {
		return path
	}
	for part := range strings.SplitSeq(owner, ".") {
		name = strings.TrimPrefix(name, part+".")
	}
	return "(" + name
}

// spellScalar returns one text for the ways to write a string, a number or a bool.
func spellScalar(token string) string {
	switch {
	case isString(token):
		return strconv.Quote(stringValue(token[1:max(len(token)-1, 1)]))
	case token == "True" || token == "False":
		return strings.ToLower(token)
	}
	if n, ok := new(big.Int).SetString(token, 0); ok {
		return n.String()
	}
	if f, err := strconv.ParseFloat(strings.TrimRight(token, "fF"), 64); err == nil {
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
	return token
}

// stringValue resolves the escapes of a string. It keeps one that Go does not have.
func stringValue(text string) string {
	var out []byte
	for text != "" {
		var quote byte
		if strings.HasPrefix(text, `\"`) || strings.HasPrefix(text, `\'`) {
			quote = text[1]
		}
		r, isRune, rest, err := strconv.UnquoteChar(text, quote)
		switch {
		case err != nil:
			out, rest = append(out, text[0]), text[1:]
		case isRune:
			out = utf8.AppendRune(out, r)
		default:
			out = append(out, byte(r))
		}
		text = rest
	}
	return string(out)
}
