package migrate

import (
	"errors"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
)

// altered answers the requests "METHOD PATH" in answers with "STATUS BODY", and leaves the others to h.
func altered(h http.Handler, answers map[string]string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer, ok := answers[r.Method+" "+r.URL.Path]
		if !ok {
			h.ServeHTTP(w, r)
			return
		}
		status, _ := strconv.Atoi(answer[:3])
		w.WriteHeader(status)
		io.WriteString(w, answer[3:])
	})
}

func TestOddVersionsStopNoOther(t *testing.T) {
	source := open(t, t.TempDir(), `PUT /config {"compatibility": "NONE"}`, register("a", `"int"`, ""), register("z", `"string"`, ""),
		register("b", `"long"`, ""), register("b", `"float"`, ""), "DELETE /subjects/b/versions/1")
	const dead, live = "GET /subjects/b/versions/1", "GET /subjects/b/versions/2"
	const dangling = `"schema": "\"Gone\"", "references": [{"name": "Gone", "subject": "gone", "version": 1}]}`
	for _, test := range []struct {
		request, answer, want string
		changed, incomplete   bool
	}{
		{dead, `200 {"id": 3, "version": 1, ` + dangling, "b version 1, which is deleted, is skipped", false, false},
		{dead, `500`, "b version 1, which is deleted, is skipped", false, false},
		{live, `200 {"id": 4, "version": 2, ` + dangling, "b version 2 is live and is not copied", true, false},
		{live, `200 {"id": 4, "version": 2, "schemaType": "XML", "schema": "<a/>"}`, "b version 2 is live", true, false},
		{live, `200 {"id": 4, "version": 2, "schema": " "}`, "b version 2 is live", true, false},
		{live, `200 {"id": 2, "version": 2, "schema": "\"float\""}`, "its id 2 also stands for z version 1", true, false},
		{live, `200 {"id": 4, "version": 2, "schema": "\"float\"", "references": [{"name": "x", "subject": "b", "version": 1}]}`, "b version 1 is deleted in the source and stays live", false, false},
		{live, `500`, "b version 2 is live", false, true},
		{dead, `200 {"id": 3, "version": 1, "schema": 1}`, "b version 1, which is deleted, is skipped", false, false},
		{live, `200 {"id": 4, "version": 2, "schema": "\"float\"", "references": [{"version": "1"}]}`, "b version 2 is live", true, false},
		{dead, `200 {"id": 2147483653, "version": 1, "schema": "\"long\""}`, "b version 1, which is deleted, is skipped", false, false},
		{live, `200 {"id": 4, "version": 2, "schemaType": "PROTOBUF", "schema": "message {"}`, "b version 2 keeps its id only", true, false},
		{"GET /config/b", `500`, "b: skipped the settings", false, false},
		{"GET /mode/b", `200 []`, "b: skipped the settings", false, false},
		{"GET /subjects/b/versions", `403`, "b is live", false, true},
		{"GET /config/b", `200 {"compatibilityLevel": "ODD"}`, "b: skipped the config", false, false},
		{"GET /mode", `200 {"mode": "FORWARD"}`, "the registry: skipped the mode", false, false},
	} {
		target := open(t, t.TempDir())
		for range 2 {
			out, err := run(t, altered(source, map[string]string{test.request: test.answer}), target)
			if !strings.Contains(out, test.want) || errors.Is(err, ErrChanged) != test.changed || (err != nil) != (test.changed || test.incomplete) {
				t.Errorf("%s: %s%v", test.answer, out, err)
			}
		}
		must(t, target, "GET /subjects/a/versions/1", "GET /subjects/z/versions/1")
		if _, answer := send(target, register("new", `"double"`, "")); strings.Contains(answer, `"id":5`) == test.incomplete {
			t.Errorf("%s: a new schema gets %s", test.answer, answer)
		}
	}
}

// Two versions of a subject have one text, so a look-up finds only the newer.
func TestChangedIDsAreListed(t *testing.T) {
	source := open(t, t.TempDir(), `PUT /mode {"mode": "IMPORT"}`, register("a", `"int"`, `, "id": 1, "version": 1`), register("a", `"int"`, `, "id": 2, "version": 2`))
	if out, err := run(t, source, open(t, t.TempDir())); err != nil {
		t.Errorf("with a source that answers alike: %s%v", out, err)
	}
	for _, answer := range []string{`200 {"id": 1}`, `501`} {
		out, err := run(t, altered(source, map[string]string{"POST /subjects/a": answer}), open(t, t.TempDir()))
		if !errors.Is(err, ErrChanged) || !strings.Contains(out, "a version 1 has id 1, but a producer would get: id 2") || strings.Contains(out, "verified") {
			t.Errorf("%s: %s%v", answer, out, err)
		}
	}
}

func TestSubjectsThatNeedTheProfile(t *testing.T) {
	proto := func(subject, fields string) string {
		return register(subject, `syntax = "proto3"; message M { `+fields+` }`, `, "schemaType": "PROTOBUF"`)
	}
	source := open(t, t.TempDir(), `PUT /config {"compatibility": "NONE"}`,
		proto("dropped", "int32 a = 1; int32 b = 2;"), proto("dropped", "int32 a = 1;"), proto("dropped", "int32 a = 1; int32 c = 3;"),
		proto("grown", "int32 a = 1;"), proto("grown", "int32 a = 1; int32 b = 2;"),
		proto("broken", "int32 a = 1;"), proto("broken", "string a = 1;"), `PUT /config {"compatibility": "BACKWARD"}`)
	target := open(t, t.TempDir())
	out, err := run(t, source, target)
	if err != nil || strings.Count(out, "needs the profile") != 1 || !strings.Contains(out, "dropped needs the profile generated, without which version 2") {
		t.Fatalf("%s%v", out, err)
	}
	for _, scope := range []string{"/dropped", ""} {
		must(t, target, `PUT /config/dropped {"profile": null}`, "PUT /config"+scope+` {"profile": "generated"}`)
		if out, err := run(t, source, target); err != nil || strings.Contains(out, "needs the profile") {
			t.Errorf("with the profile at %q: %s%v", scope, out, err)
		}
	}
}

func TestWhatKarapaceMakesOfASchema(t *testing.T) {
	const proto, entry = `, "schemaType": "PROTOBUF"`, `syntax = "proto3"; message M { repeated AEntry a = 1; message AEntry { string key = 1; string value = 2; } }`
	source := open(t, t.TempDir(), register("a+b", `{"type": "integer"}`, `, "schemaType": "JSON"`), register("entry", entry, proto),
		register("map", `syntax = "proto3"; message M { map<string, string> a = 1; }`, proto),
		`PUT /mode/invalid {"mode": "IMPORT"}`, register("invalid", `syntax = "proto3"; message M { int32 a = 0; }`, proto+`, "id": 9`))
	target := open(t, t.TempDir())
	out, err := run(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path, _ := url.QueryUnescape(r.URL.EscapedPath())
		r.URL.Path, r.URL.RawPath = path, ""
		source.ServeHTTP(w, r)
	}), target)
	if err != nil {
		t.Fatalf("%s%v", out, err)
	}
	_, descriptor := send(source, "GET /schemas/ids/3/schema?format=serialized")
	for id, request := range map[string]string{
		`"id":1,`: register("a+b", `{"type": "string", "type": "integer"}`, `, "schemaType": "JSON"`),
		`"id":9,`: register("invalid", "syntax = \"proto3\";\nmessage M {\n  int32 a = 0; // why\n}", proto),
		`"id":2,`: register("entry", descriptor, proto),
	} {
		if _, answer := send(target, request); !strings.Contains(answer, id) {
			t.Errorf("%s: %s", request, answer)
		}
	}
}

func TestNestedMessageAfterMap(t *testing.T) {
	proto := func(subject, body string) string {
		return register(subject, `syntax = "proto3"; message M { `+body+` }`, `, "schemaType": "PROTOBUF"`)
	}
	source := open(t, t.TempDir(), proto("a", "map<string, string> m = 1; message N {}"), proto("b", "message N {} map<string, string> m = 1;"))
	out, err := run(t, source, open(t, t.TempDir()))
	if err != nil || strings.Count(out, "may get another id") != 1 || !strings.Contains(out, "a version 1 has a nested message after a map") {
		t.Errorf("%s%v", out, err)
	}
	// Earlier releases gave the id of the text to its descriptor.
	out, err = run(t, altered(source, map[string]string{"POST /subjects/a": `200 {"id": 1}`}), open(t, t.TempDir()))
	if !errors.Is(err, ErrChanged) || !strings.Contains(out, "a version 1 has id 1, but a producer that counts the entries of maps would get") {
		t.Errorf("%s%v", out, err)
	}
}
