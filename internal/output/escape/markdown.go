package escape

import (
	"cmp"
	"strings"
)

// Markdown returns text as plain text on one line of Markdown, also in a table cell.
// Words that GitHub or GitLab would turn into a mention or a link become code spans,
// because both do that after they have resolved backslashes and entities.
func Markdown(text string) string {
	var b strings.Builder
	text = visible(text)
	for text != "" {
		end := len(text) - len(strings.TrimLeftFunc(text, inWord))
		word := text[:max(end, 1)]
		text = text[len(word):]
		if core := strings.TrimRight(word, ".:?"); isLinked(core) {
			b.WriteString("`" + core + "`")
			word = word[len(core):]
		}
		for i, c := range []byte(word) {
			switch {
			case c == '<':
				b.WriteString("&lt;")
				continue
			case strings.IndexByte("\\`*_{}[]#|~&>$", c) >= 0, isGitLabReference(c, cmp.Or(word[i+1:], text)):
				b.WriteByte('\\')
			}
			b.WriteByte(c)
		}
	}
	return disarm(b.String())
}

// isGitLabReference reports whether a sign and the text after it name a merge request or a milestone.
func isGitLabReference(sign byte, after string) bool {
	return (sign == '!' || sign == '%') && after != "" && '0' <= after[0] && after[0] <= '9'
}

// Code returns text as a Markdown code span that the text cannot close.
func Code(text string) string {
	ticks, pad := "`", ""
	for strings.Contains(text, ticks) {
		ticks, pad = ticks+"`", " "
	}
	return ticks + pad + Line(text) + pad + ticks
}

// inWord reports whether a character can be part of a mention, an address or a URL.
func inWord(r rune) bool {
	return 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune("_@#./:%?=&+~-", r)
}

// isLinked reports whether a word has a mention, an address, a URL or an issue number.
func isLinked(word string) bool {
	word = strings.ToLower(word)
	for i := 1; i < len(word); i++ {
		before := word[:i]
		if '0' <= word[i] && word[i] <= '9' && (strings.HasSuffix(before, "#") || strings.HasSuffix(before, "gh-")) {
			return true
		}
	}
	return strings.Contains(word, "@") || strings.Contains(word, "://") || strings.Contains(word, "www.")
}
