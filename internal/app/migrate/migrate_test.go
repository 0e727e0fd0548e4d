package migrate

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/registry/server"
)

// open returns a registry after requests of the form "METHOD PATH BODY".
func open(t *testing.T, dir string, requests ...string) *server.Server {
	t.Helper()
	s, err := server.Open(t.Context(), server.Options{Store: dir, Decider: compat.New()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	must(t, s, requests...)
	return s
}

func send(h http.Handler, request string) (int, string) {
	parts := strings.SplitN(request+" ", " ", 3)
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(parts[0], "http://localhost"+parts[1], strings.NewReader(parts[2])))
	return w.Code, w.Body.String()
}

func must(t *testing.T, h http.Handler, requests ...string) {
	t.Helper()
	for _, request := range requests {
		if status, body := send(h, request); status >= http.StatusMultipleChoices {
			t.Fatalf("%s: %d %s", request, status, body)
		}
	}
}

func register(subject, schema, more string) string {
	text, _ := json.Marshal(schema)
	return fmt.Sprintf(`POST /subjects/%s/versions {"schema": %s%s}`, subject, text, more)
}

const (
	money = `{ "name" : "Money",` + "\r\n\t" + `"type": "record", "doc": "<é>", "fields": [] }`
	order = `{"type": "record", "name": "Order", "fields": [{"name": "total", "type": "Money"}]}`
)

func filled() []string {
	return []string{
		`PUT /config {"compatibility": "NONE"}`,
		`PUT /mode/z.money {"mode": "IMPORT"}`, register("z.money", money, `, "id": 7, "version": 3`), `PUT /mode/z.money {"mode": "READONLY"}`,
		register("a%2Forder", order, `, "references": [{"name": "Money", "subject": "z.money", "version": 3}], "metadata": {"properties": {"owner": "x"}},
			"ruleSet": {"domainRules": [{"name": "r", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "true"}]}`),
		`PUT /config/a%2Forder {"compatibility": "FORWARD", "normalize": true, "overrideMetadata": {"properties": {"owner": "y"}}}`,
		register("twice", `"int"`, ""), register("twice", `"long"`, ""), "DELETE /subjects/twice/versions/1",
		register("gone", `"int"`, ""), "DELETE /subjects/gone",
		register("json", `{"type": "object"}`, `, "schemaType": "JSON"`),
		register("proto", "syntax = \"proto3\"; // why\nmessage M {}", `, "schemaType": "PROTOBUF"`),
		register(":.team:json", `"string"`, ""), `PUT /config/:.team: {"compatibility": "FULL"}`, `PUT /mode/:.team: {"mode": "READONLY"}`,
		register(":.plain:a", `"string"`, ""), `PUT /config/:.__GLOBAL: {"compatibility": "BACKWARD"}`,
		register("purged", `"bytes"`, ""), "DELETE /subjects/purged", "DELETE /subjects/purged?permanent=true",
	}
}

func run(t *testing.T, source, target http.Handler) (string, error) {
	var out strings.Builder
	o := Options{Out: &out, Progress: func(string, int, int) {}}
	err := move(t.Context(), client{"source", inProcess{source}}, client{"target", inProcess{target}}, o)
	return out.String(), err
}

// state returns what clients see, without the times of registration.
func state(h http.Handler) string {
	var entries []map[string]any
	_, list := send(h, "GET /schemas?subjectPrefix=:*:&deleted=true")
	_ = json.Unmarshal([]byte(list), &entries)
	for _, entry := range entries {
		delete(entry, "ts")
	}
	text := fmt.Sprintln(entries)
	for _, scope := range []string{"", "/z.money", "/a%2Forder", "/twice", "/gone", "/:.team:", "/:.plain:?defaultToGlobal=true", "/:.team:json", "/" + placeholder} {
		text += fmt.Sprintln(send(h, "GET /config"+scope)) + fmt.Sprintln(send(h, "GET /mode"+scope))
	}
	return text + fmt.Sprintln(send(h, "GET /subjects"))
}

func TestCopyAndCopyAgain(t *testing.T) {
	source, target := open(t, t.TempDir(), filled()...), open(t, t.TempDir())
	for _, step := range []struct {
		requests []string
		want     string
	}{
		{nil, "subjects: 8, versions: 9, copied now: 9;"},
		{nil, "copied now: 0;"},
		{[]string{register("twice", `"float"`, ""), "DELETE /subjects/twice/versions/2", "DELETE /config/a%2Forder", `PUT /mode {"mode": "READONLY_OVERRIDE"}`}, "copied now: 1;"},
		{[]string{`PUT /mode {"mode": "READWRITE"}`, register("twice", `"null"`, "")}, "copied now: 1;"},
	} {
		must(t, source, step.requests...)
		if out, err := run(t, source, target); err != nil || !strings.Contains(out, step.want) || state(source) != state(target) {
			t.Fatalf("%s%v, want %s\nsource: %s\ntarget: %s", out, err, step.want, state(source), state(target))
		}
	}
	if _, text := send(target, "GET /schemas/ids/7/schema"); text != money {
		t.Errorf("the text is %q", text)
	}
}

// Wherever a run fails, the store gives out no id, the next run completes it, and the id of the purged schema stays unused.
func TestInterruptedCopy(t *testing.T) {
	source := open(t, t.TempDir(), filled()...)
	for limit, done := 0, false; !done; limit++ {
		target, writes := open(t, t.TempDir()), 0
		_, err := run(t, source, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodGet && !done {
				done = r.Method == http.MethodDelete && strings.HasSuffix(r.URL.Path, unfinished) && writes < limit
				if writes++; writes > limit {
					w.WriteHeader(http.StatusInternalServerError)
					return
				}
			}
			target.ServeHTTP(w, r)
		}))
		for _, subject := range []string{"new", "twice", ":.other:new"} {
			if limit == 0 || err == nil {
				break
			}
			if _, answer := send(target, register(subject, `"double"`, "")); !strings.Contains(answer, "an import is incomplete") {
				t.Fatalf("after %d writes %s gets %s", limit, subject, answer)
			}
		}
		if _, err := run(t, source, target); err != nil || state(source) != state(target) {
			t.Fatalf("after %d writes: %v\nsource: %s\ntarget: %s", limit, err, state(source), state(target))
		}
		if _, answer := send(target, register("new", `"double"`, "")); !strings.Contains(answer, `"id":14`) {
			t.Fatalf("after %d writes a new schema gets %s", limit, answer)
		}
	}
}

func TestConflictsChangeNothing(t *testing.T) {
	source := open(t, t.TempDir(), register("a", `"int"`, ""), register("z", `"long"`, ""))
	for want, requests := range map[string][]string{
		"a version 1 has id 1, like b version 1 in the target, but differs in its text": {register("b", `"string"`, "")},
		"z version 1 has id 2 in the source and id 1 in the target":                     {register("z", `"int"`, "")},
		"a version 1 is deleted in the target":                                          {register("a", `"int"`, ""), "DELETE /subjects/a"},
	} {
		target := open(t, t.TempDir(), requests...)
		before := state(target)
		if _, err := run(t, source, target); err == nil || !strings.Contains(err.Error(), want) || state(target) != before {
			t.Errorf("%v, want %s and no change", err, want)
		}
	}
}

func TestSourceWithoutContextsAndModes(t *testing.T) {
	source := open(t, t.TempDir(), register("a", `"int"`, ""), register("b", `"long"`, ""), register("c", `"string"`, ""))
	limited := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch user, password, _ := r.BasicAuth(); {
		case user != "user" || password != "secret" || r.Method != http.MethodGet:
			http.Error(w, "no", http.StatusUnauthorized)
		case strings.HasPrefix(r.URL.Path, "/contexts"), strings.HasPrefix(r.URL.Path, "/mode"):
			http.NotFound(w, r)
		case r.URL.Path == "/config":
			io.WriteString(w, `{"compatibilityLevel": "BACKWARD", "vendor": 1}`)
		default:
			r.URL.RawQuery += "&limit=2"
			source.ServeHTTP(w, r)
		}
	}))
	defer limited.Close()
	var out strings.Builder
	env := map[string]string{"EVCTL_REGISTRY_USER": "user"}
	o := Options{URL: limited.URL, Store: t.TempDir(), Out: &out, Getenv: func(name string) string { return env[name] }, Progress: func(string, int, int) {}}
	if err := Import(t.Context(), o); err == nil || !strings.Contains(err.Error(), "EVCTL_REGISTRY_PASSWORD") {
		t.Errorf("without a password: %v", err)
	}
	env["EVCTL_REGISTRY_PASSWORD"] = "secret"
	const want = `the registry: settings changed from {"compatibility":"FULL_TRANSITIVE"} READWRITE to {"compatibility":"BACKWARD"} READWRITE
the registry: skipped the unknown setting vendor
subjects: 3, versions: 3, copied now: 3; the copy is verified, and every live version keeps its id
`
	if err := Import(t.Context(), o); err != nil || out.String() != want {
		t.Errorf("%v\n%s", err, &out)
	}
}

func TestVerificationFindsALostWrite(t *testing.T) {
	source, target := open(t, t.TempDir(), register("a", `"int"`, ""), "DELETE /subjects/a"), open(t, t.TempDir())
	_, err := run(t, source, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodDelete {
			target.ServeHTTP(w, r)
		}
	}))
	if err == nil || !strings.Contains(err.Error(), "a version 1 is not deleted") {
		t.Error(err)
	}
}

func TestSourceThatNumbersItsMetadata(t *testing.T) {
	source := open(t, t.TempDir(), `PUT /config {"compatibility": "NONE"}`, register("a", `"int"`, ""), register("b", `"long"`, ""), register("b", `"int"`, ""))
	target := open(t, t.TempDir())
	_, err := run(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status, body := send(source, "GET "+r.URL.RequestURI())
		if _, number, ok := strings.Cut(r.URL.Path, "/versions/"); ok {
			body = fmt.Sprintf(`{"metadata": {"properties": {"confluent:version": %q}}, %s`, number, body[1:])
		}
		w.WriteHeader(status)
		io.WriteString(w, body)
	}), target)
	if _, answer := send(target, register("b", `"int"`, "")); err != nil || !strings.Contains(answer, `"version":2,"id":1,`) {
		t.Errorf("%v; a client that registers its schema again gets %s", err, answer)
	}
}
