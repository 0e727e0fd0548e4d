// Package jvmtext finds comments, literals and the ends of statements in Java and Kotlin text, without parsing it.
package jvmtext

import (
	"slices"
	"strings"
)

// A Span is a range of bytes.
type Span struct{ Start, End int }

// WithoutComments returns the text with spaces in the place of comments and of string and character literals.
// It also returns the ranges of the comments.
func WithoutComments(text string) (code string, comments []Span) {
	blanked := []byte(text)
	for i := 0; i < len(text); {
		length, isComment := Token(text[i:])
		if length == 0 {
			i++
			continue
		}
		end := i + length
		if isComment {
			comments = append(comments, Span{Start: i, End: end})
		}
		for ; i < end; i++ {
			blanked[i] = ' '
		}
	}
	return string(blanked), comments
}

// SameCode reports whether two sources differ only in indentation, empty lines, and comments other than directives.
func SameCode(a, b string) bool { return slices.Equal(codeLines(a), codeLines(b)) }

// codeLines returns the trimmed lines of a source, without empty lines and without comments other than directives.
func codeLines(text string) (lines []string) {
	var code strings.Builder
	_, comments := WithoutComments(text)
	start := 0
	for _, c := range comments {
		if !strings.Contains(text[c.Start:c.End], "evctl:") {
			code.WriteString(text[start:c.Start])
			start = c.End
		}
	}
	for line := range strings.Lines(code.String() + text[start:]) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// Token returns the length of the comment or the literal that a text begins with, or 0.
func Token(text string) (length int, isComment bool) {
	// through returns the length up to the end of a closing delimiter, which is searched after the opening bytes.
	through := func(opening int, closing string) int {
		if i := strings.Index(text[opening:], closing); i >= 0 {
			return opening + i + len(closing)
		}
		return len(text)
	}
	switch {
	case strings.HasPrefix(text, "//"):
		return len(strings.TrimSuffix(text[:through(2, "\n")], "\n")), true
	case strings.HasPrefix(text, "/*"):
		return through(2, "*/"), true
	case strings.HasPrefix(text, `"""`):
		return through(3, `"""`), false
	case text[0] == '"' || text[0] == '\'':
		return quotedLength(text), false
	}
	return 0, false
}

// quotedLength returns the length of the string or character literal that a text begins with.
// A literal without a closing quote ends with its line.
func quotedLength(text string) int {
	quote, i := text[0], 1
	for ; i < len(text) && text[i] != quote && text[i] != '\n'; i++ {
		if text[i] == '\\' {
			i++ // an escaped character cannot end the literal
		}
	}
	return min(i+1, len(text))
}

// StatementEnd returns the offset of the end of the first statement or declaration: the first
// end of a line at which all brackets are closed and nothing continues.
func StatementEnd(code string) int {
	depth, end := 0, 0    // the number of open brackets, and the offset after the current line
	inAnnotation := false // the line belongs to an annotation, so the annotated declaration is still to come
	for line := range strings.Lines(code) {
		text := strings.TrimSpace(line)
		if depth == 0 {
			inAnnotation = strings.HasPrefix(text, "@")
		}
		if strings.HasSuffix(text, "}") && depth <= 1 { // a method that began on the annotation's line ends: @Bean void f() { … }
			inAnnotation = false
		}
		depth += strings.Count(line, "(") + strings.Count(line, "{") - strings.Count(line, ")") - strings.Count(line, "}")
		end += len(line)
		if text == "" || depth > 0 || inAnnotation || strings.HasSuffix(text, "=") {
			continue
		}
		next := strings.TrimLeft(code[end:], " \t\r\n")
		continues := strings.HasPrefix(next, ".") || strings.HasPrefix(next, "{") || strings.HasPrefix(next, "throws ")
		if !continues {
			return end - 1
		}
	}
	return len(code)
}
