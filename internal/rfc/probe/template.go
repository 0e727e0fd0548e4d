package probe

import (
	"cmp"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	mathrand "math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/evctl/evctl/internal/schema/guid"
)

func uuid(version byte, prefix []byte) string {
	var b [16]byte
	rand.Read(b[:])
	copy(b[:], prefix)
	b[6], b[8] = b[6]&0x0f|version<<4, b[8]&0x3f|0x80
	return guid.Format(b)
}

func uuid4() string { return uuid(4, nil) }

func uuid7(at time.Time) string {
	return uuid(7, binary.BigEndian.AppendUint64(nil, uint64(max(at.UnixMilli(), 0)))[2:])
}

// A scope holds the values of one logical operation's placeholders.
type scope struct {
	values  map[string]string
	getenv  func(string) string
	secrets *redactor
}

func (s scope) value(name string) (string, error) {
	if value, ok := s.values[name]; ok {
		return value, nil
	}
	switch words := strings.Fields(name); {
	case name == "uuid4":
		return uuid4(), nil
	case name == "uuid7":
		return uuid7(time.Now()), nil
	case name == "now":
		return time.Now().UTC().Format(time.RFC3339), nil
	case len(words) == 3 && words[0] == "int":
		low, err1 := strconv.ParseInt(words[1], 10, 62)
		high, err2 := strconv.ParseInt(words[2], 10, 62)
		if err1 != nil || err2 != nil || low > high {
			return "", fmt.Errorf("{{%s}} needs two integers, the lower first", name)
		}
		return strconv.FormatInt(low+mathrand.Int64N(high-low+1), 10), nil
	case len(words) == 2 && words[0] == "secret":
		value := s.getenv(words[1])
		if value == "" {
			return "", fmt.Errorf("the environment variable %s is not set", words[1])
		}
		s.secrets.add(value, words[1])
		return value, nil
	case strings.HasPrefix(name, "fixture."):
		return "", fmt.Errorf("no earlier setup request captures {{%s}}", name)
	}
	return "", fmt.Errorf("unknown placeholder {{%s}}; use ref, key, uuid4, uuid7, seq, run, now, int LO HI, fixture.NAME or secret NAME", name)
}

// expand replaces each placeholder by its encoded value. encode also gets the text so far. Values are not expanded again.
func (s scope) expand(template string, encode func(before, value string) (string, error)) (string, error) {
	var out strings.Builder
	for {
		text, rest, found := strings.Cut(template, "{{")
		out.WriteString(text)
		if !found {
			return out.String(), nil
		}
		name, rest, closed := strings.Cut(rest, "}}")
		if !closed {
			return "", errors.New("a placeholder lacks its closing }}")
		}
		value, err := s.value(strings.TrimSpace(name))
		if err == nil {
			value, err = encode(out.String(), value)
		}
		if err != nil {
			return "", err
		}
		out.WriteString(value)
		template = rest
	}
}

// inURL keeps a value inside one path segment or one query value.
func inURL(before, value string) (string, error) {
	_, rest, _ := strings.Cut(before, "://")
	parts := strings.FieldsFunc(value, func(r rune) bool { return r == '/' || r == '\\' || r == ';' })
	switch {
	case strings.Contains(rest, "?"):
		return url.QueryEscape(value), nil
	case !strings.Contains(rest, "/"):
		return "", errors.New("a placeholder may stand only in the path or the query of a URL")
	case len(parts) == 0 || slices.Contains(parts, ".") || slices.Contains(parts, ".."):
		return "", fmt.Errorf("the value %q would change the path of the URL", value)
	}
	return url.PathEscape(value), nil
}

func jsonEscape(value string) string {
	quoted, _ := json.Marshal(value)
	return string(quoted[1 : len(quoted)-1])
}

func isToken(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`"(),/:;<=>?@[\]{}`, r) })
}

func headerLine(name, value string) (string, error) {
	name = http.CanonicalHeaderKey(name)
	switch {
	case !isToken(name):
		return "", fmt.Errorf("%q is not a header name", name)
	case slices.Contains([]string{"Host", "Connection", "Content-Length", "Transfer-Encoding", "Accept-Encoding", keyHeader}, name):
		return "", fmt.Errorf("the probe sets the header %s itself", name)
	case strings.ContainsFunc(value, unicode.IsControl):
		return "", fmt.Errorf("the value of the header %s holds a line break or another control character", name)
	}
	return name + ": " + value, nil
}

func (s scope) headers(templates map[string]string) ([]string, error) {
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(templates)) {
		value, err := s.expand(templates[name], func(_, value string) (string, error) { return value, nil })
		if err != nil {
			return nil, err
		}
		line, err := headerLine(name, value)
		if err != nil {
			return nil, err
		}
		if !strings.Contains(templates[name], "{{secret") {
			s.secrets.addNamed(name, value)
		}
		lines = append(lines, line)
	}
	return lines, nil
}

func (s scope) render(r Request) (m message, err error) {
	if m.method = strings.ToUpper(cmp.Or(r.Method, http.MethodPost)); !isToken(m.method) {
		return m, fmt.Errorf("%q is not an HTTP method", r.Method)
	}
	address, err := s.expand(r.URL, inURL)
	if err != nil {
		return m, err
	}
	if m.url, err = parseURL(address); err != nil {
		return m, err
	}
	for name, values := range m.url.Query() {
		for _, value := range values {
			if len(value) > 5 { // a shorter one is removed by its name only; it would match unrelated text
				s.secrets.addNamed(name, value)
			}
		}
	}
	if m.header, err = s.headers(r.Header); err != nil {
		return m, err
	}
	contentType := "Content-Type: application/json"
	if i := slices.IndexFunc(m.header, func(line string) bool { return strings.HasPrefix(line, "Content-Type:") }); i >= 0 {
		contentType = m.header[i]
	} else if r.Body != "" {
		m = m.with(contentType)
	}
	m.body, err = s.expand(r.Body, func(_, value string) (string, error) {
		switch {
		case strings.Contains(contentType, "json"):
			return jsonEscape(value), nil
		case strings.Contains(contentType, "urlencoded"):
			return url.QueryEscape(value), nil
		}
		return value, nil
	})
	return m, err
}

// query turns placeholders, bare or alone in single quotes, into SQL parameters, so that no value becomes SQL.
func (s scope) query(template string) (query string, args []any, err error) {
	template = strings.NewReplacer("'{{", "{{", "}}'", "}}").Replace(template)
	query, err = s.expand(template, func(before, value string) (string, error) {
		if strings.Count(before, "'")%2 == 1 {
			return "", errors.New("a placeholder stands inside an SQL string; join it with ||")
		}
		args = append(args, value)
		return "$" + strconv.Itoa(len(args)), nil
	})
	if err == nil && len(args) > 0 && strings.Count(query, "'")%2 == 1 {
		err = errors.New("a placeholder stands inside an SQL string; join it with ||")
	}
	return query, args, err
}
