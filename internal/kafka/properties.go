package kafka

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf16"
)

// properties are the entries of a client.properties file. Errors never quote a value,
// since it may be a secret.
type properties struct {
	file    string
	entries map[string]property
}

type property struct {
	value string // with Java's escapes resolved
	raw   string // as written, which is how librdkafka's tools read it
	line  int
}

const blank = " \t\f"

// parseProperties reads the syntax of java.util.Properties. The last entry of a key wins.
func parseProperties(file, text string) (properties, error) {
	p := properties{file, map[string]property{}}
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(text, "\ufeff")), "\n")
	for i := 0; i < len(lines); i++ {
		first, line := i+1, strings.TrimLeft(lines[i], blank)
		if line == "" || line[0] == '#' || line[0] == '!' {
			continue
		}
		var entry strings.Builder
		for ; (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1 && i+1 < len(lines); line = strings.TrimLeft(lines[i], blank) {
			entry.WriteString(line[:len(line)-1])
			i++
		}
		line = entry.String() + line
		if strings.ContainsRune(line, 0) {
			return p, fmt.Errorf("%s:%d:1: want a properties file in UTF-8", file, first)
		}
		end := strings.IndexAny(line+"=", "=:"+blank)
		raw := strings.Trim(line[end:], blank)
		if raw != "" && (raw[0] == '=' || raw[0] == ':') {
			raw = strings.TrimLeft(raw[1:], blank)
		}
		p.entries[strings.ToLower(line[:end])] = property{unescape(raw), raw, first}
	}
	return p, nil
}

func unescape(text string) string {
	if !strings.Contains(text, `\`) {
		return text
	}
	escapeSequence := regexp.MustCompile(`(?:\\u[0-9a-fA-F]{4})+|\\.`)
	return escapeSequence.ReplaceAllStringFunc(text, func(sequence string) string {
		if i := strings.IndexByte("tnrf", sequence[1]); i >= 0 {
			return "\t\n\r\f"[i : i+1]
		}
		if sequence[1] != 'u' || len(sequence) == 2 {
			return sequence[1:]
		}
		var units []uint16
		for digits := range strings.SplitSeq(sequence[2:], `\u`) {
			unit, _ := strconv.ParseUint(digits, 16, 16) // the pattern matched
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	})
}

// get returns the value of the first key that has one.
func (p properties) get(keys ...string) string {
	for _, key := range keys {
		if value := p.entries[key].value; value != "" {
			return value
		}
	}
	return ""
}

func (p properties) errorAt(key, format string, args ...any) error {
	return fmt.Errorf("%s:%d:1: %s: %s", p.file, max(p.entries[key].line, 1), key, fmt.Sprintf(format, args...))
}

// jaas returns the options of the login module in sasl.jaas.config.
func (p properties) jaas() (map[string]string, error) {
	const key = "sasl.jaas.config"
	options := map[string]string{}
	if p.get(key) == "" {
		return options, nil
	}
	jaasEntry := regexp.MustCompile(`(?is)^\s*[\w.$]+\s+(?:required|requisite|sufficient|optional)\b(.*?);?\s*$`)
	jaasOption := regexp.MustCompile(`^\s*([\w.-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^\s"';]+))`)
	malformed := p.errorAt(key, `want one login module, as in: MODULE required username="…" password="…";`)
	entry := jaasEntry.FindStringSubmatch(p.get(key))
	if entry == nil {
		return nil, malformed
	}
	for rest := strings.TrimSpace(entry[1]); rest != ""; {
		option := jaasOption.FindStringSubmatch(rest)
		if option == nil {
			return nil, malformed
		}
		options[option[1]], rest = unescape(option[2]+option[3])+option[4], rest[len(option[0]):]
	}
	return options, nil
}
