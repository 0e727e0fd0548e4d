package effects

import (
	"strings"

	"github.com/evctl/evctl"
)

// directivePrefix begins a well-formed directive.
const directivePrefix = "//evctl:"

// A Directive is a comment of the form //evctl:VERB WORDS, or a malformed attempt at one.
type Directive struct {
	Pos  evctl.Position
	Text string // the whole comment
	// Declares means that the directive is in the comment of a function or of an interface method, and so can
	// describe that function, as //evctl:publish does.
	Declares bool
	OnType   bool // the directive is in the comment of a type
	// Last is the last line to which the directive applies: the end of the function
	// whose comment holds the directive, or else the next line.
	Last int
}

// Verb returns the word after "evctl:", and the following words. The verb is empty
// if a space follows the colon.
func (d Directive) Verb() (verb string, words []string) {
	// A malformed directive has a verb too, as in /* evctl:ignore */ or // evctl:ignore.
	text := strings.TrimSuffix(strings.TrimPrefix(d.Text, "/*"), "*/")
	text = strings.TrimLeft(strings.TrimSpace(text), "/ \t")
	text = strings.TrimPrefix(text, "evctl:")
	words = strings.Fields(text)
	verbFollowsColon := len(words) > 0 && strings.HasPrefix(text, words[0])
	if !verbFollowsColon {
		return "", words
	}
	return words[0], words[1:]
}

// IsComment reports whether Go treats the directive as a plain comment, as with a space after the slashes.
func (d Directive) IsComment() bool { return !strings.HasPrefix(d.Text, directivePrefix) }

// Ignores returns the rule and the exception of //evctl:ignore RULE EX-…. An omitted part is
// empty. Both are empty for any other directive.
func (d Directive) Ignores() (rule, exception string) {
	verb, words := d.Verb()
	if d.IsComment() || verb != "ignore" || len(words) == 0 {
		return "", ""
	}
	rule, afterRule := words[0], words[1:]
	for _, word := range afterRule {
		word = strings.Trim(word, `()[]"',.:;`)
		if resemblesExceptionID(word) {
			return rule, word
		}
	}
	return rule, ""
}

// resemblesExceptionID reports whether a word is meant as the id of an exception, which starts with "EX-".
// A mistyped id, such as ex12, counts too. Otherwise it would be read as a free-text reason, which never expires.
func resemblesExceptionID(word string) bool {
	rest, hasPrefix := strings.CutPrefix(strings.ToUpper(word), "EX")
	startsWithDigit := strings.IndexAny(strings.TrimLeft(rest, "-_"), "0123456789") == 0
	isNumbered := hasPrefix && startsWithDigit
	return isNumbered || strings.HasPrefix(word, "EX-")
}

// Reason returns the words after //evctl:ignore RULE, or "" if they name an exception.
func (d Directive) Reason() string {
	if rule, exception := d.Ignores(); rule == "" || exception != "" {
		return ""
	}
	_, words := d.Verb()
	afterRule := words[1:] // Ignores has found the rule, so there is a first word
	return strings.Join(afterRule, " ")
}
