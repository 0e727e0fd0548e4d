package project

import (
	"strings"
	"unicode"

	"github.com/evctl/evctl/internal/syntax/jvmtext"
)

// A term is a word, a literal, a punctuation mark, or a pair of brackets with the terms between them.
type term struct {
	text  string // the opening bracket for a pair
	line  int
	inner []term
}

func (t term) isWord() bool { return t.text != "" && isWordRune(rune(t.text[0])) }

func isWordRune(r rune) bool {
	return r > unicode.MaxASCII || unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("_$`", r)
}

// maxBrackets bounds the nesting of terms.
const maxBrackets = 200

// termsOf splits a source into terms, without its comments. It drops a bracket that is never closed.
func termsOf(text string) []term {
	open := []term{{}} // the file, and the brackets around the current place
	for line := 1; text != "" && len(open) <= maxBrackets; {
		length, isComment := jvmtext.Token(text)
		if length == 0 {
			length = max(len(text)-len(strings.TrimLeftFunc(text, isWordRune)), 1)
		}
		t := term{text: text[:length], line: line}
		text, line = text[length:], line+strings.Count(t.text, "\n")
		switch {
		case isComment || strings.TrimSpace(t.text) == "":
			continue
		case t.text == "(" || t.text == "{":
			open = append(open, t)
			continue
		case (t.text == ")" || t.text == "}") && len(open) > 1:
			t, open = open[len(open)-1], open[:len(open)-1]
		}
		holder := &open[len(open)-1]
		holder.inner = append(holder.inner, t)
	}
	return open[0].inner
}

// wordsOf returns the words and the string literals among some terms, at any depth. A literal keeps its quotes.
func wordsOf(terms []term) (words []string) {
	for _, t := range terms {
		if t.isWord() || strings.HasPrefix(t.text, `"`) {
			words = append(words, t.text)
		}
		words = append(words, wordsOf(t.inner)...)
	}
	return words
}
