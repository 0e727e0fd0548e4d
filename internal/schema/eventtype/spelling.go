package eventtype

import (
	"strings"
	"unicode"
)

// IsLegal reports whether the envelope allows a name as event_type: two or more dotted parts,
// each of a-z, 0-9 and _, and starting with a letter.
func IsLegal[Text string | []byte](name Text) bool {
	hasDot, atStart := false, true
	for i := range len(name) {
		switch c := name[i]; {
		case 'a' <= c && c <= 'z':
			atStart = false
		case atStart:
			return false
		case c == '.':
			hasDot, atStart = true, true
		case c != '_' && (c < '0' || c > '9'):
			return false
		}
	}
	return hasDot && !atStart
}

// dottedWords returns sms.sent.v2 for SMSSentV2.
func dottedWords(name string) string { return strings.Join(Words(name), ".") }

// Words returns the words of a name in lower case. An acronym is one word.
func Words(name string) []string {
	var spaced strings.Builder
	letters := []rune(" " + name + " ")
	for i := 1; i < len(letters)-1; i++ {
		inAcronym := unicode.IsUpper(letters[i-1]) && !unicode.IsLower(letters[i+1])
		if unicode.IsUpper(letters[i]) && !inAcronym {
			spaced.WriteByte(' ')
		}
		spaced.WriteRune(unicode.ToLower(letters[i]))
	}
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return strings.FieldsFunc(spaced.String(), isSeparator)
}
