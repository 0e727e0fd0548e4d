package avroidl

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// jsonValue reads a default or the value of an annotation: JSON with the number
// and string literals of Java.
func (p *parser) jsonValue() *value {
	defer p.nested()()
	t := p.token
	v := &value{at: t.at, text: t.text}
	switch {
	case p.accept("{"):
		v.kind = jsondoc.Object
		p.list("}", func() {
			name := p.stringLiteral()
			p.expect(":")
			v.add(name.text, p.jsonValue())
		})
		v.members = lastOfEachName(v.members)
	case p.accept("["):
		v.kind = jsondoc.Array
		p.list("]", func() { v.items = append(v.items, p.jsonValue()) })
	case p.accept("null"):
		v.kind = jsondoc.Null
	case p.accept("true"), p.accept("false"):
		v.kind = jsondoc.Bool
	case p.accept("NaN"), p.accept("Infinity"), p.accept("+Infinity"), p.accept("-Infinity"):
		return stringAt(t.at, strings.TrimPrefix(t.text, "+"))
	case t.kind == stringToken:
		return p.stringLiteral()
	case t.kind == numberToken:
		return p.number()
	default:
		p.want("a JSON value (strings and enum symbols need quotes)")
	}
	return v
}

// lastOfEachName removes members that a later member replaces.
func lastOfEachName(members []member) []member {
	last := make(map[string]*value, len(members))
	for _, m := range members {
		last[m.name] = m.value
	}
	return slices.DeleteFunc(members, func(m member) bool { return last[m.name] != m.value })
}

func (p *parser) number() *value {
	literal, ok := jsonNumber(p.token.text)
	if p.token.kind != numberToken || !ok {
		p.want("a number")
	}
	return &value{at: p.advance().at, kind: jsondoc.Number, text: literal}
}

// jsonNumber converts a Java literal, such as 10L, 0x1F, 017 or .5f.
func jsonNumber(literal string) (string, bool) {
	if json.Valid([]byte(literal)) {
		return literal, true
	}
	if n, err := strconv.ParseInt(strings.TrimRight(literal, "lL"), 0, 64); err == nil {
		return strconv.FormatInt(n, 10), true
	}
	f, err := strconv.ParseFloat(strings.TrimRight(literal, "fFdD"), 64)
	number := strconv.FormatFloat(f, 'g', -1, 64)
	if !strings.ContainsAny(number, ".e") {
		number += ".0"
	}
	return number, err == nil && json.Valid([]byte(number))
}

func (p *parser) stringLiteral() *value {
	if p.token.kind != stringToken {
		p.want("a string in double quotes")
		return stringAt(p.token.at, "")
	}
	t := p.advance()
	text, ok := unescape(t.text[1 : len(t.text)-1])
	if !ok {
		p.fail(t.at, `invalid escape in a string: write \\ for a backslash`)
	}
	return stringAt(t.at, text)
}

// unescape resolves Java's escapes, which stand for UTF-16 code units.
func unescape(text string) (string, bool) {
	var units []uint16
	for {
		plain, rest, found := strings.Cut(text, `\`)
		units = append(units, utf16.Encode([]rune(plain))...)
		if !found {
			return string(utf16.Decode(units)), true
		}
		unit, length := escape(rest)
		if length == 0 {
			return "", false
		}
		units, text = append(units, unit), rest[length:]
	}
}

// escape reads what follows a backslash. The length is 0 if that is no escape.
func escape(text string) (unit uint16, length int) {
	if text == "" {
		return 0, 0
	}
	if i := strings.IndexByte(`nrbft\'"`, text[0]); i >= 0 {
		return uint16("\n\r\b\f\t\\'\""[i]), 1
	}
	if text[0] == 'u' && len(text) >= 5 {
		if n, err := strconv.ParseUint(text[1:5], 16, 16); err == nil {
			return uint16(n), 5
		}
	}
	for length = min(3, len(text)); length > 0; length-- {
		if n, err := strconv.ParseUint(text[:length], 8, 8); err == nil {
			return uint16(n), length
		}
	}
	return 0, 0
}
