package idempotency

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// fingerprint digests a request's method, path, query and body. The result is stored, so it
// must never change.
func fingerprint(r *http.Request, body []byte, volatile []string) []byte {
	target, err := url.ParseRequestURI(r.RequestURI) // has the prefix that http.StripPrefix removes from r.URL
	if err != nil {
		target = r.URL
	}
	query := target.RawQuery
	if values, err := url.ParseQuery(query); err == nil {
		query = values.Encode()
	}
	mediaType, _, _ := strings.Cut(strings.ToLower(r.Header.Get("Content-Type")), ";")
	if mediaType = strings.TrimSpace(mediaType); mediaType == "" || mediaType == "application/json" || strings.HasSuffix(mediaType, "+json") {
		body = canonicalJSON(body, volatile)
	}
	return digest([]byte(r.Method), []byte(target.EscapedPath()), []byte(query), body)
}

// canonicalJSON sorts members, and drops white space, needless escapes and volatile members.
// Numbers keep their spelling, because RFC 8785 would make large amounts equal. A body that is
// invalid or ambiguous (duplicate names, invalid UTF-8) is returned as it is.
func canonicalJSON(body []byte, volatile []string) []byte {
	value, err := jsondoc.Canonical(body)
	if err != nil {
		return body
	}
	var members map[string]json.RawMessage
	if len(volatile) == 0 || value[0] != '{' || json.Unmarshal(value, &members) != nil {
		return value
	}
	for _, name := range volatile {
		delete(members, name)
	}
	rest, err := json.Marshal(members)
	if err != nil {
		return value
	}
	return canonicalJSON(rest, nil)
}
