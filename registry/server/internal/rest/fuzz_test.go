package rest

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

// FuzzHTTP sends any request to a registry that the earlier requests have filled. A caller's
// mistake is never a status 5xx, and an error is always an object with two keys.
func FuzzHTTP(f *testing.F) {
	for _, exchanges := range scenarios(f, "testdata/exchanges.txtar") {
		for _, e := range exchanges {
			f.Add(e.method, e.target, e.header.Get("Content-Type"), e.header.Get("Accept"), e.body, false)
		}
	}
	f.Add("POST", "/subjects/a/versions", "", "", `{"schema":"\"int\"","references":[{"name":"n","subject":"b","version":1}]}`, true)
	h := open(f, f.TempDir())
	f.Fuzz(func(t *testing.T, method, target, contentType, accept, body string, limited bool) {
		if _, err := url.ParseRequestURI(target); err != nil || strings.Contains(target, " ") {
			return // net/http refuses these before a handler runs
		}
		if _, err := http.NewRequest(method, "/", nil); err != nil || method == http.MethodConnect {
			return
		}
		e := exchange{method: method, target: target, body: body, header: http.Header{"Content-Type": {contentType}, "Accept": {accept}}}
		if limited {
			e.grants = parseGrants("admin=a* read=b*")
		}
		w := e.send(h)
		if w.Code < 400 {
			return
		}
		var fields map[string]any
		err := json.Unmarshal(w.Body.Bytes(), &fields)
		_, hasCode := fields["error_code"].(float64)
		message, _ := fields["message"].(string)
		if w.Code >= 500 || err != nil || len(fields) != 2 || !hasCode || message == "" || !strings.HasSuffix(w.Header().Get("Content-Type"), "json") {
			t.Errorf("got %d %s", w.Code, w.Body)
		}
	})
}

// discard is a ResponseWriter that allocates nothing.
type discard http.Header

func (d discard) Header() http.Header       { return http.Header(d) }
func (discard) WriteHeader(int)             {}
func (discard) Write(p []byte) (int, error) { return len(p), nil }

// Every deserializer reads by id, so that route serves cached bytes.
func TestGetByIDAllocatesLittle(t *testing.T) {
	h := open(t, t.TempDir())
	exchange{method: "POST", target: "/subjects/a/versions", body: `{"schema":"\"int\""}`, status: 200, contentType: typeV1, want: "..."}.verify(t, h)
	req, w := httptest.NewRequest("GET", "/schemas/ids/1", nil), discard{}
	if n := testing.AllocsPerRun(100, func() { h.ServeHTTP(w, req) }); n > 3 {
		t.Errorf("%v allocations, want at most 3", n)
	}
}
