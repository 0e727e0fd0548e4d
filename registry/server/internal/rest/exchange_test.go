package rest

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/internal/server/access"
	"github.com/evctl/evctl/registry/server/internal/catalog"
	"github.com/evctl/evctl/registry/server/internal/store"
)

func open(t testing.TB, location string) http.Handler {
	t.Helper()
	s, err := store.Open(t.Context(), location)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	c, err := catalog.Open(t.Context(), s, catalog.Options{Decider: compat.New(), Level: "BACKWARD"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return New(c, Options{Version: "v1.2.3"})
}

// An exchange is a request and its expected response. testdata/exchanges.txtar describes the notation.
type exchange struct {
	method, target, body string
	header               http.Header
	grants               []access.Grant // nil: no authentication

	status            int
	contentType, want string
}

// scenarios reads an archive: each file is a list of exchanges with one new registry.
func scenarios(t testing.TB, file string) map[string][]exchange {
	t.Helper()
	archive, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var macros []string
	for _, m := range regexp.MustCompile(`(?m)^(\$\w+) = (.*)$`).FindAllStringSubmatch(string(archive.Comment), -1) {
		quoted, _ := json.Marshal(m[2])
		macros = append(macros, m[1], `"schema":`+string(quoted))
	}
	all := map[string][]exchange{}
	for _, f := range archive.Files {
		var grants []access.Grant
		next := exchange{header: http.Header{}}
		for line := range strings.Lines(strings.NewReplacer(macros...).Replace(string(f.Data))) {
			word, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
			first, tail, _ := strings.Cut(rest, " ")
			switch {
			case word == "" || word == "#":
			case word == "as":
				grants = parseGrants(rest)
			case strings.HasSuffix(word, ":"):
				next.header.Add(strings.TrimSuffix(word, ":"), rest)
			case word == "=>":
				code, contentType, _ := strings.Cut(first, ",")
				next.status, _ = strconv.Atoi(code)
				next.contentType, next.want, next.grants = cmp.Or(contentType, typeV1), tail, grants
				all[f.Name], next = append(all[f.Name], next), exchange{header: http.Header{}}
			default:
				next.method, next.target, next.body = word, first, tail
			}
		}
	}
	return all
}

// parseGrants reads "read=a* write=b"; "anyone" gives nil.
func parseGrants(text string) (grants []access.Grant) {
	for field := range strings.FieldsSeq(text) {
		name, pattern, _ := strings.Cut(field, "=")
		for right := access.Read; right <= access.Admin; right++ {
			if right.String() == name {
				grants = append(grants, access.Grant{Right: right, Pattern: pattern})
			}
		}
	}
	return grants
}

func (e exchange) send(h http.Handler) *httptest.ResponseRecorder {
	req := httptest.NewRequest(e.method, e.target, strings.NewReader(e.body))
	maps.Copy(req.Header, e.header)
	if e.grants != nil {
		req = req.WithContext(access.NewContext(req.Context(), "tester", e.grants...))
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, req)
	return w
}

func (e exchange) verify(t testing.TB, h http.Handler) {
	t.Helper()
	w := e.send(h)
	if e.status == http.StatusNoContent {
		e.contentType = ""
	}
	want := e.want
	if code, message, _ := strings.Cut(want, " "); e.status >= 400 {
		want = `{"error_code":` + code + `,"message":"` + cmp.Or(message, "...") + `"}`
	}
	pattern := "(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(want), `\.\.\.`, ".*") + "$"
	if got := w.Header().Get("Content-Type"); w.Code != e.status || got != e.contentType || !regexp.MustCompile(pattern).Match(w.Body.Bytes()) {
		t.Errorf("%s %s %.200s\n got %d %s %.900s\nwant %d %s %s", e.method, e.target, e.body, w.Code, got, w.Body, e.status, e.contentType, want)
	}
}

func runScenarios(t *testing.T, file string, location func(testing.TB) string) {
	for name, exchanges := range scenarios(t, file) {
		t.Run(name, func(t *testing.T) {
			h := open(t, location(t))
			for _, e := range exchanges {
				e.verify(t, h)
			}
		})
	}
}

func TestExchanges(t *testing.T) {
	t.Run("sqlite", func(t *testing.T) { runScenarios(t, "testdata/exchanges.txtar", testing.TB.TempDir) })
	t.Run("postgres", func(t *testing.T) { runScenarios(t, "testdata/exchanges.txtar", pgtest.Shared(t).Database) })
}

func TestRights(t *testing.T) { runScenarios(t, "testdata/rights.txtar", testing.TB.TempDir) }

// A new route needs a successful exchange, and one with a caller whose rights are limited.
func TestEveryRouteIsInBothTables(t *testing.T) {
	for file, counts := range map[string]func(exchange) bool{
		"testdata/exchanges.txtar": func(e exchange) bool { return e.status < 300 },
		"testdata/rights.txtar":    func(e exchange) bool { return e.grants != nil },
	} {
		exchanges := slices.Concat(slices.Collect(maps.Values(scenarios(t, file)))...)
		for _, r := range new(handler).table() {
			if !slices.ContainsFunc(exchanges, func(e exchange) bool {
				path := segments(httptest.NewRequest(e.method, e.target, nil).URL, nil)
				return counts(e) && e.method == r.method && r.match(path, new([2]string))
			}) {
				t.Errorf("%s has no exchange for %s /%s", file, r.method, strings.Join(r.pattern, "/"))
			}
		}
	}
}

func TestBadBodiesStoreNothing(t *testing.T) {
	h := open(t, t.TempDir())
	post := func(body string, status int, want string) {
		t.Helper()
		exchange{method: "POST", target: "/subjects/a/versions", body: body, status: status, contentType: typeV1, want: want}.verify(t, h)
	}
	nested := func(depth int) string { return strings.Repeat("[", depth) + strings.Repeat("]", depth) }
	post(`{"schema":"`+strings.Repeat(" ", MaxBody)+`"}`, 422, "42209")
	post(`{"schema":"\"int\"","x":`+nested(maxDepth)+`}`, 400, "400 ...limit of 32 levels")
	post(`{"references":[`+strings.Repeat("{},", maxValues+1)+`{}]}`, 400, "400 ...members and items")
	post(`{"schema":"`+nested(100_000)+`"}`, 422, "42201")
	post("{\"schema\":\"\\\"int\\\"\x00\"}", 400, "400 Malformed JSON...")
	post("{\"schema\":\"\xff\"}", 400, "400 ...not UTF-8 or UTF-16")
	post("\xff\xfe{\x00\x00\xd8}\x00", 400, "400 ...not UTF-8 or UTF-16")
	exchange{method: "GET", target: "/subjects?deleted=true", status: 200, contentType: typeV1, want: "[]"}.verify(t, h)
	post("\xff\xfe"+strings.Join(strings.Split(`{"schema":"\"int\""}`, ""), "\x00")+"\x00", 200, `{..."id":1,...}`)
	post("\uFEFF{\r\n\"schema\":\"\\\"int\\\"\",\"x\":"+nested(maxDepth-1)+"}\r\n", 200, `{..."id":1,...}`)
}

func TestBodyWithoutLengthIsLimited(t *testing.T) {
	req, w := httptest.NewRequest("PUT", "/config", strings.NewReader(strings.Repeat(" ", MaxBody+1))), httptest.NewRecorder()
	req.ContentLength = -1
	if open(t, t.TempDir()).ServeHTTP(w, req); !strings.Contains(w.Body.String(), "42209") {
		t.Errorf("got %d %s", w.Code, w.Body)
	}
}

func TestResponseHeaders(t *testing.T) {
	h := open(t, t.TempDir())
	w := exchange{method: "PUT", target: "/subjects/a/versions", header: http.Header{"X-Request-Id": {"r1"}}}.send(h)
	if allow, id := w.Header().Get("Allow"), w.Header().Get("X-Request-ID"); allow != "GET, POST, HEAD, OPTIONS" || id != "r1" {
		t.Errorf("Allow is %q, X-Request-ID is %q", allow, id)
	}
}
