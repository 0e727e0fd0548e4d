package avroidl

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/evctl/evctl/internal/text"
)

type tokenKind byte

const (
	endToken tokenKind = iota
	wordToken
	numberToken
	stringToken
	symbolToken
)

type token struct {
	kind tokenKind
	text string // as written, with quotes and backticks
	at   position
	doc  string // the doc comment before the token
}

func (t token) String() string {
	if t.kind == endToken {
		return "the end of the file"
	}
	return fmt.Sprintf("%q", text.Clip(t.text, 40))
}

// A lexer holds the current token. After the first error, every token is the end
// of the file, which ends all loops of the parser.
type lexer struct {
	text            string
	offset          int
	line, lineStart int
	token           token
	err             *Error
}

func (l *lexer) fail(at position, format string, args ...any) {
	if l.err == nil {
		l.err = &Error{at.line, at.column, fmt.Sprintf(format, args...)}
	}
	l.token, l.offset = token{at: at}, len(l.text)
}

// advance returns the current token and reads the next.
func (l *lexer) advance() token {
	current := l.token
	doc := l.skipComments()
	rest, at := l.text[l.offset:], l.position()
	kind, length := scanToken(rest)
	if length < 0 {
		l.fail(at, "the string is not closed on its line")
		return current
	}
	l.token = token{kind, l.take(length), at, doc}
	return current
}

func (l *lexer) position() position { return position{l.line, l.offset - l.lineStart + 1} }

func (l *lexer) take(length int) string {
	taken := l.text[l.offset : l.offset+length]
	if last := strings.LastIndexByte(taken, '\n'); last >= 0 {
		l.line, l.lineStart = l.line+strings.Count(taken, "\n"), l.offset+last+1
	}
	l.offset += length
	return taken
}

// skipComments skips whitespace and comments, and returns the last doc comment.
func (l *lexer) skipComments() (doc string) {
	for {
		rest := l.text[l.offset:]
		switch space := len(rest) - len(strings.TrimLeft(rest, " \t\r\n\f")); {
		case space > 0:
			l.take(space)
		case strings.HasPrefix(rest, "//"):
			l.take(prefixLength(rest, func(r rune) bool { return r != '\n' && r != '\r' }))
		case strings.HasPrefix(rest, "/*"):
			body, _, closed := strings.Cut(rest[2:], "*/")
			if !closed {
				l.fail(l.position(), "the comment is not closed: add */")
				return ""
			}
			if l.take(len(body) + 4); strings.HasPrefix(body, "*") {
				doc = docText(body[1:])
			}
		default:
			return doc
		}
	}
}

// scanToken returns the kind and length of the first token; the length is -1 for
// a string that is not closed.
func scanToken(text string) (tokenKind, int) {
	r, size := utf8.DecodeRuneInString(text)
	switch {
	case text == "" || r == '\x1a': // Ctrl-Z ends a file
		return endToken, 0
	case r == '"':
		for i := 1; i < len(text) && text[i] != '\n'; i++ {
			if text[i] == '\\' {
				i++
			} else if text[i] == '"' {
				return stringToken, i + 1
			}
		}
		return stringToken, -1
	case strings.ContainsRune("0123456789+-.", r):
		return numberToken, prefixLength(text, func(r rune) bool { return isWordRune(r) || r == '+' })
	case isWordRune(r):
		return wordToken, prefixLength(text, isWordRune)
	}
	return symbolToken, size
}

func isWordRune(r rune) bool {
	return unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) || strings.ContainsRune("_`.-", r)
}

func prefixLength(text string, accept func(rune) bool) int {
	return len(text) - len(strings.TrimLeftFunc(text, accept))
}

// docText removes the margin of a doc comment: a star on every line, or else the
// indentation that the lines share.
func docText(body string) string {
	lines := strings.Split(strings.TrimSpace(strings.ReplaceAll(body, "\r\n", "\n")), "\n")
	starred, indent := strings.HasPrefix(lines[0], "*") || len(lines) > 1, len(body)
	for _, line := range lines[1:] {
		if content := strings.TrimLeft(line, " \t"); content != "" {
			starred = starred && content[0] == '*'
			indent = min(indent, len(line)-len(content))
		}
	}
	for i, line := range lines {
		if starred {
			lines[i] = strings.TrimPrefix(strings.TrimPrefix(strings.TrimLeft(line, " \t"), "*"), " ")
		} else if i > 0 {
			lines[i] = line[min(indent, len(line)):]
		}
	}
	return strings.Join(lines, "\n")
}
