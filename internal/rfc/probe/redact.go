package probe

import (
	"cmp"
	"encoding/base64"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

const redacted = "REDACTED"

// A redactor removes secrets from text, in the encodings in which a request carries or a server echoes them.
type redactor struct {
	secrets []secret       // longest first
	member  *regexp.Regexp // a JSON member or a parameter whose name suggests a credential
}

type secret struct {
	text string
	env  string // the variable that holds it, if any
}

func newRedactor() *redactor {
	const name = `(?:token|secret|password|signature|api[_-]?key|authorization|cookie)`
	return &redactor{member: regexp.MustCompile(`(?i)(` + name + `"\s*:\s*")(?:[^"\\]|\\.)+|(` + name + `=)[^&\s"\\]+`)}
}

func sensitive(name string) bool {
	return containsAny(name, "authorization", "cookie", "token", "secret", "password", "signature", "apikey", "api-key", "api_key", "session")
}

func (r *redactor) add(value, env string) {
	add := func(env string, texts ...string) {
		for _, text := range texts {
			if i := slices.IndexFunc(r.secrets, func(s secret) bool { return s.text == text }); i >= 0 {
				r.secrets[i].env = cmp.Or(r.secrets[i].env, env)
			} else if text != "" {
				r.secrets = append(r.secrets, secret{text, env})
			}
		}
	}
	escaped := jsonEscape(value)
	add(env, value, url.QueryEscape(value), url.PathEscape(value), escaped)
	add("", jsonEscape(escaped), strings.ReplaceAll(escaped, "/", `\/`), strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(value),
		base64.RawStdEncoding.EncodeToString([]byte(value)), base64.RawURLEncoding.EncodeToString([]byte(value)))
	if plain, err := base64.StdEncoding.DecodeString(value); err == nil { // basic authentication
		if _, password, ok := strings.Cut(string(plain), ":"); ok && len(password) > 3 {
			add("", password)
		}
	}
	slices.SortStableFunc(r.secrets, func(a, b secret) int { return len(b.text) - len(a.text) })
}

// addNamed adds the value of a header, parameter or fixture whose name suggests a credential.
func (r *redactor) addNamed(name, value string) {
	if sensitive(name) {
		r.add(strings.TrimPrefix(strings.TrimPrefix(value, "Bearer "), "Basic "), "")
	}
}

// rewrite passes the text between secrets through plain, and each secret through hidden.
func (r *redactor) rewrite(text string, plain func(string) string, hidden func(secret) string) string {
	var out strings.Builder
	start := 0
	for i := 0; i < len(text); i++ {
		for _, s := range r.secrets {
			if strings.HasPrefix(text[i:], s.text) {
				out.WriteString(plain(text[start:i]) + hidden(s))
				start = i + len(s.text)
				i = start - 1
				break
			}
		}
	}
	return out.String() + plain(text[start:])
}

func (r *redactor) text(text string) string {
	text = r.rewrite(text, func(s string) string { return s }, func(secret) string { return redacted })
	return r.member.ReplaceAllString(text, "${1}${2}"+redacted)
}

// body cuts after redaction, so that no part of a secret is left.
func (r *redactor) body(text string) string {
	const limit = 2000
	if text = r.text(text); len(text) > limit {
		text = text[:limit] + "…"
	}
	return strings.ToValidUTF8(text, "\uFFFD")
}

func (r *redactor) exchange(e *exchange) Exchange {
	out := Exchange{
		Method: e.request.method, URL: r.text(e.request.url.String()), RequestBody: r.body(e.request.body),
		Status: e.status, ResponseBody: r.body(string(e.body)), Duration: e.took,
	}
	if e.err != nil {
		out.Error = r.text(e.err.Error())
	}
	for _, line := range e.request.header {
		out.RequestHeader = append(out.RequestHeader, r.text(line))
	}
	for name, values := range e.header {
		value := strings.Join(values, ", ")
		if sensitive(name) {
			value = redacted
		}
		out.ResponseHeader = append(out.ResponseHeader, r.body(name+": "+value))
	}
	slices.Sort(out.ResponseHeader)
	return out
}
