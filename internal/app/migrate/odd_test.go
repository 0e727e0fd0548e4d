package migrate

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestUnknownHighestIDLeavesAMargin(t *testing.T) {
	source := open(t, t.TempDir(), register("a", `"int"`, ""), register("b", `"long"`, ""), register("c", `"float"`, ""), "DELETE /subjects/b", "DELETE /subjects/c")
	for _, test := range []struct {
		answers map[string]string
		next    int
	}{
		{map[string]string{"GET /subjects/c/versions/1": "500"}, 4},
		{map[string]string{"GET /schemas/ids/1": "200 {}"}, 4 + idMargin},
		{map[string]string{"GET /schemas/ids/1": "200 {}", "GET /subjects/c/versions/1": "500"}, 3 + idMargin},
		{map[string]string{"GET /schemas/ids/1": "422"}, 4 + idMargin},
		{map[string]string{"GET /schemas/ids/2": "500", "GET /subjects/c/versions/1": `200 {"id": 2, "version": 1, "schema": "\"float\""}`}, 4},
	} {
		target := open(t, t.TempDir())
		test.answers["GET /counters"] = "404"
		// The second run has nothing to change, so it must not stop registrations with its mark.
		for _, target := range []http.Handler{target, altered(target, map[string]string{"PUT /mode/" + unfinished: "500"})} {
			if out, err := run(t, altered(source, test.answers), target); err != nil || strings.Contains(out, "highest id is unknown") != (test.next > idMargin) {
				t.Errorf("%v: %s%v", test.answers, out, err)
			}
		}
		if _, answer := send(target, register("new", `"double"`, "")); !strings.Contains(answer, fmt.Sprintf(`"id":%d,`, test.next)) {
			t.Errorf("%v: a new schema gets %s", test.answers, answer)
		}
	}
}

func TestUnreadSettingsStay(t *testing.T) {
	source, target := open(t, t.TempDir(), register("a", `"int"`, "")), open(t, t.TempDir(), `PUT /config/a {"compatibility": "FULL"}`)
	if out, err := run(t, altered(source, map[string]string{"GET /config/a": "500"}), target); err != nil {
		t.Fatalf("%s%v", out, err)
	}
	must(t, target, "GET /config/a")
}

func TestVersionsThatTheTargetRewrites(t *testing.T) {
	for _, test := range []struct{ content, part string }{
		{`"schemaType": "PROTOBUF", "schema": "\ufeffsyntax = \"proto3\"; message A {}"`, "text"},
		{`"schemaType": "PROTOBUF", "schema": "CgdkZWZhdWx0IgMKAUFiBnByb3RvMw=="`, "text"},
		{`"schema": "\"long\"", "metadata": {"properties": {"a": "b"}, "vendor": 1}`, "metadata"},
		{`"schema": "[\"Money\"]", "references": [{"name": "Money", "subject": "a", "version": -1}]`, "references"},
	} {
		source := open(t, t.TempDir(), `PUT /config {"compatibility": "NONE"}`, register("a", money, ""), register("b", `"long"`, ""))
		answer, target := `200 {"id": 2, "version": 1, `+test.content+"}", open(t, t.TempDir())
		odd := altered(source, map[string]string{"GET /subjects/b/versions/1": answer, "GET /subjects/c/versions/1": answer})
		for i, request := range []string{"GET /subjects", register("c", `"long"`, ""), register("a", `{"name": "Money", "type": "fixed", "size": 1}`, "")} {
			must(t, source, request)
			out, err := run(t, odd, target)
			if moved := i == 2 && test.part == "references"; !strings.Contains(out, "b version 1 is stored with a change in its "+test.part) || errors.Is(err, ErrChanged) != moved || err != nil && !moved {
				t.Errorf("%s, run %d: %s%v", test.content, i, out, err)
			}
		}
		must(t, target, register("new", `"double"`, ""))
	}
}

// While the source is read, an empty store gives out no id. A failed read leaves every store as it was.
func TestMarkDuringTheFirstRead(t *testing.T) {
	const mark = "/mode/" + unfinished
	for _, test := range []struct {
		requests      []string
		during, after bool
	}{
		{nil, true, false},
		{[]string{register("a", `"int"`, "")}, false, false},
		{[]string{"PUT " + mark + ` {"mode": "IMPORT"}`}, true, true},
	} {
		target := open(t, t.TempDir(), test.requests...)
		marked := func() bool { status, _ := send(target, "GET "+mark); return status == http.StatusOK }
		during := false
		_, err := run(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			during = marked()
			w.WriteHeader(http.StatusUnauthorized)
		}), target)
		if err == nil || during != test.during || marked() != test.after {
			t.Errorf("%q: %v; marked during the read: %t, and after it: %t", test.requests, err, during, marked())
		}
	}
}

func TestAReservedIDTakesItsSchemaLater(t *testing.T) {
	source, target := open(t, t.TempDir(), register("a", `"int"`, ""), register("b", `"long"`, "")), open(t, t.TempDir())
	if _, err := run(t, altered(source, map[string]string{"GET /subjects/b/versions/1": "500"}), target); err == nil {
		t.Fatal("the copy is incomplete")
	}
	if out, err := run(t, source, target); err != nil {
		t.Fatal(out, err)
	}
	if _, answer := send(target, "GET /schemas/ids/2"); !strings.Contains(answer, "long") {
		t.Errorf("id 2 is %s", answer)
	}
}

// purged leaves a context without versions, whose counter is 1.
func purged(context string) []string {
	subject := ":." + context + ":a"
	return []string{register(subject, `"int"`, ""), "DELETE /subjects/" + subject, "DELETE /subjects/" + subject + "?permanent=true"}
}

func TestCountersWithoutVersions(t *testing.T) {
	requests := slices.Concat([]string{register("a", `"int"`, "")}, purged("empty"), purged("gone"), []string{"DELETE /contexts/.gone"})
	for _, test := range []struct {
		request, answer string
		next            map[string]int // by prefix
		note            string
	}{
		{"GET /", "", map[string]int{"": 2, ":.empty:": 2, ":.gone:": 2, ":.new:": 1}, ""},
		{`PUT /counters {".__GLOBAL": 5000}`, "", map[string]int{"": 5001, ":.empty:": 5001, ":.new:": 5001}, ""},
		{`PUT /counters {".__GLOBAL": 2000000000}`, "", map[string]int{"": 2000000001, ":.new:": 2000000001}, ""},
		{"GET /", "404", map[string]int{"": 2, ":.empty:": 1 + idMargin}, ":.empty:: the highest id is unknown"},
		{"GET /", "403", map[string]int{"": 2, ":.empty:": 1 + idMargin}, "the id counters are not copied"},
	} {
		var source http.Handler = open(t, t.TempDir(), append(slices.Clone(requests), test.request)...)
		if test.answer != "" {
			source = altered(source, map[string]string{"GET /counters": test.answer})
		}
		target := open(t, t.TempDir())
		for range 2 {
			out, err := run(t, source, target)
			if err != nil || !strings.Contains(out, test.note) || strings.Contains(out, "not every id counter") != (test.note != "") {
				t.Errorf("%v: %s%v", test, out, err)
			}
		}
		for prefix, id := range test.next {
			if _, answer := send(target, register(prefix+"new", `"double"`, "")); !strings.Contains(answer, fmt.Sprintf(`"id":%d,`, id)) {
				t.Errorf("%v: a new schema in %q gets %s", test, prefix, answer)
			}
		}
	}
}
