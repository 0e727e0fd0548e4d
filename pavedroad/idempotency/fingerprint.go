package idempotency

import (
	"bytes"
	"encoding/json"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// An identity holds the digests of a request. Both are stored, so neither may ever change.
type identity struct {
	// fingerprint covers the method, path, query and body, and is what every release compares.
	fingerprint []byte
	// content is the same for all spellings of a form.
	content    []byte
	isForm     bool
	host       string // of the route, or else of the request
	hostRouted bool   // the route names the host
}

// maxHost is the length of the longest name in the DNS.
const maxHost = 253

func identify(r *http.Request, body []byte, volatile []string) identity {
	id := identity{fingerprint: fingerprint(r, body, volatile), host: patternHost(r.Pattern)}
	id.content, id.hostRouted = id.fingerprint, id.host != ""
	if form, isForm := canonicalForm(r, body); isForm {
		id.content, id.isForm = fingerprint(r, form, nil), true
	}
	if requested := (&url.URL{Host: r.Host}).Hostname(); !id.hostRouted && len(requested) <= maxHost && storable(requested) {
		id.host = requested
	}
	return id
}

// patternHost returns the host of a pattern of the form [METHOD ][HOST]/[PATH].
func patternHost(pattern string) string {
	before, _, isPath := strings.Cut(pattern, "/")
	if !isPath {
		return ""
	}
	return before[strings.LastIndexAny(before, " \t")+1:]
}

// contentAtHost is the stored content of a request whose key and content another host's record has.
func (id identity) contentAtHost() []byte { return digest([]byte(id.host), id.content) }

func (id identity) same(other identity) bool {
	return bytes.Equal(id.fingerprint, other.fingerprint) || bytes.Equal(id.content, other.content)
}

func fingerprint(r *http.Request, body []byte, volatile []string) []byte {
	target := targetOf(r)
	query := target.RawQuery
	if values, err := url.ParseQuery(query); err == nil {
		query = values.Encode()
	}
	if kind := mediaType(r); kind == "" || kind == "application/json" || strings.HasSuffix(kind, "+json") {
		body = canonicalJSON(body, volatile)
	}
	return digest([]byte(r.Method), []byte(target.EscapedPath()), []byte(query), body)
}

// targetOf has the prefix that http.StripPrefix removes from r.URL.
func targetOf(r *http.Request) *url.URL {
	if target, err := url.ParseRequestURI(r.RequestURI); err == nil {
		return target
	}
	return r.URL
}

func mediaType(r *http.Request) string {
	kind, _, _ := strings.Cut(strings.ToLower(r.Header.Get("Content-Type")), ";")
	return strings.TrimSpace(kind)
}

// canonicalForm sorts the fields of a valid form by name, and drops the boundary of a multipart
// body. Fields of one name keep their order, since they form a list.
func canonicalForm(r *http.Request, body []byte) (form []byte, isForm bool) {
	kind := mediaType(r)
	if kind == "application/x-www-form-urlencoded" {
		values, err := url.ParseQuery(string(body))
		return []byte(values.Encode()), err == nil
	}
	if !strings.HasPrefix(kind, "multipart/") {
		return nil, false
	}
	_, parameters, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	fields, parts := url.Values{}, multipart.NewReader(bytes.NewReader(body), parameters["boundary"])
	for {
		part, err := parts.NextRawPart()
		if err != nil {
			closed := bytes.Contains(body, []byte("--"+parameters["boundary"]+"--")) // a cut body may end in io.EOF too
			return []byte(fields.Encode()), closed && err == io.EOF
		}
		content, err := io.ReadAll(part)
		if err != nil {
			return nil, false
		}
		part.Header.Del("Content-Length")
		fields.Add(part.FormName(), string(digest([]byte(url.Values(part.Header).Encode()), content)))
	}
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
