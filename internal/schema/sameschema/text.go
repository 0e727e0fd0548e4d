package sameschema

import (
	"bytes"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// LockedText returns the form of a text whose digests lock files hold, so it must not change.
func LockedText(format evctl.Format, text []byte) []byte {
	return canonical(format, text, LockedAvroDocument)
}

// SameText reports whether two texts differ only in what never matters, such as spacing.
// Unlike [Same], it does not follow references.
func SameText(a, b *evctl.Schema) bool {
	form := func(s *evctl.Schema) []byte { return canonical(s.Format, s.Text, AvroDocument) }
	return a.Format == b.Format && (bytes.Equal(a.Text, b.Text) || bytes.Equal(form(a), form(b)))
}

func canonical(format evctl.Format, text []byte, avroForm func(*jsondoc.Node) *jsondoc.Node) []byte {
	if format == evctl.Protobuf {
		return protobufTokens(text)
	}
	doc, err := jsondoc.Borrow("", text, nil)
	if err != nil {
		return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	}
	if format == evctl.Avro {
		return avroForm(doc.Root).Canonical()
	}
	return doc.Root.Canonical()
}

// protobufTokens joins the tokens of a .proto text with single spaces.
func protobufTokens(text []byte) []byte {
	rest, out := string(text), make([]byte, 0, len(text)/2)
	for rest != "" {
		token := protobufToken(rest)
		rest = rest[len(token):]
		if strings.TrimSpace(token) == "" || strings.HasPrefix(token, "//") || strings.HasPrefix(token, "/*") {
			continue
		}
		if len(out) > 0 {
			out = append(out, ' ')
		}
		out = append(out, token...)
	}
	return out
}

// protobufToken cuts the first token, comment or run of spaces off a text.
func protobufToken(text string) string {
	end := func(at, length int) string {
		if at < 0 {
			return text
		}
		return text[:at+length]
	}
	switch {
	case strings.HasPrefix(text, "//"):
		return end(strings.IndexByte(text, '\n'), 1)
	case strings.HasPrefix(text, "/*"):
		return end(strings.Index(text, "*/"), 2)
	case text[0] == '"' || text[0] == '\'':
		for i := 1; i < len(text); i++ {
			switch text[i] {
			case '\\':
				i++
			case text[0], '\n':
				return text[:i+1]
			}
		}
		return text
	case isWord(text[0]):
		return end(strings.IndexFunc(text, func(r rune) bool { return r < 0x80 && !isWord(byte(r)) }), 0)
	case isSpace(text[0]):
		return end(strings.IndexFunc(text, func(r rune) bool { return r >= 0x80 || !isSpace(byte(r)) }), 0)
	}
	return text[:1]
}

func isSpace(c byte) bool { return c == ' ' || c >= '\t' && c <= '\r' }

func isWord(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_' || c == '.' || c >= 0x80
}
