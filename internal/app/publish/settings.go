package publish

import (
	"regexp"
	"strings"
)

// The functions below edit the text of a subject.yaml, and keep its comments and line ends.

func keyPattern(key, rest string) *regexp.Regexp {
	return regexp.MustCompile(`(?m)^\x{FEFF}?` + key + `:` + rest)
}

// setKey gives a top-level key a scalar value.
func setKey(text, key, value string) string {
	if at := keyPattern(key, `([ \t]*[^\s#]*)`).FindStringSubmatchIndex(text); at != nil {
		return text[:at[2]] + " " + value + text[at[3]:]
	}
	return appendLine(text, lineEnd(text), key+": "+value)
}

// addEntry adds an entry to the mapping or sequence of a top-level key. In block style
// the entry begins with marker.
func addEntry(text, key, entry, marker string) string {
	end := lineEnd(text)
	if at := keyPattern(key, `\s*[\[{]`).FindStringIndex(text); at != nil {
		return text[:at[1]] + entry + ", " + text[at[1]:]
	}
	at := keyPattern(key, `.*\n?`).FindStringIndex(text)
	if at == nil {
		return appendLine(text, end, key+":"+end+"  "+marker+entry)
	}
	indent, after, offset := "  ", at[1], at[1]
	for line := range strings.Lines(text[at[1]:]) {
		offset += len(line)
		content := strings.TrimLeft(line, " ")
		if strings.TrimSpace(content) == "" || content[0] == '#' {
			continue
		}
		if content == line && !strings.HasPrefix(line, "- ") {
			break // the next key
		}
		if after == at[1] {
			indent = line[:len(line)-len(content)]
		}
		after = offset
	}
	return appendLine(text[:after], end, indent+marker+entry) + text[after:]
}

func appendLine(text, end, line string) string {
	if text != "" && !strings.HasSuffix(text, "\n") {
		text += end
	}
	return text + line + end
}

func lineEnd(text string) string {
	if strings.Contains(text, "\r\n") {
		return "\r\n"
	}
	return "\n"
}
