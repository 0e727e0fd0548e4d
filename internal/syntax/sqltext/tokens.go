package sqltext

import "strings"

// Tokens returns the names, marks and strings of PostgreSQL text, without comments. A name is in lower
// case, without quotes, and includes its qualifiers. A string is a single quote followed by its content.
// Text in double quotes that has a space counts as a string, as it does in other procedural languages.
func Tokens(text string) (tokens []string) {
	for at := skipBlank(text, 0); at < len(text); at = skipBlank(text, at) {
		rest := text[at:]
		t := rest[:token(rest)]
		if number := strings.TrimLeft(rest, "0123456789"); len(number) < len(rest) {
			t = rest[:len(rest)-len(number)]
		}
		at += len(t)
		switch tag := strings.IndexByte(t[1:], '$') + 2; {
		case t[0] == '$' && tag > 1:
			t = "'" + strings.TrimSuffix(t[tag:], t[:tag])
		case t[0] == '\'':
			t = "'" + strings.ReplaceAll(strings.TrimSuffix(t[1:], "'"), "''", "'")
		case len(t) > 1 && t[1] == '\'':
			t = "'" + strings.NewReplacer("''", "'", `\'`, "'", `\n`, "\n", `\r`, "\r", `\t`, "\t").Replace(strings.TrimSuffix(t[2:], "'"))
		case t[0] == '"' && strings.ContainsAny(t, " \t\n"):
			t = "'" + strings.Trim(t, `"`)
		default:
			t = strings.ToLower(strings.Trim(t, `"`))
		}
		if n := len(tokens); n > 1 && tokens[n-1] == "." && IsName(tokens[n-2]) && IsName(t) && len(tokens[n-2]) < maxQualifier {
			t, tokens = tokens[n-2]+"."+t, tokens[:n-2]
		}
		if t != "" {
			tokens = append(tokens, t)
		}
	}
	return tokens
}

// maxQualifier keeps the time of Tokens linear. A name of PostgreSQL has at most 63 bytes.
const maxQualifier = 200

// IsName reports whether a token is a name or a keyword.
func IsName(token string) bool { return token != "" && letter(token[0]) }
