package ci

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/adopt"
)

// stored is a registry's versions by subject. "" is a deleted version, and
// "TEXT|NAME|SUBJECT" refers to version 1 of another subject.
type stored map[string][]string

// serve returns the configuration of a repository with the files NAME.ext, and a count of requests.
func (s stored) serve(t *testing.T, ext, naming string) (string, *atomic.Int64) {
	var asked atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		asked.Add(1)
		var answer any = map[string]any{"compatibilityLevel": "FULL_TRANSITIVE", "is_compatible": true}
		switch path := strings.Split(req.URL.Path, "/")[1:]; {
		case path[0] != "subjects":
		case len(path) == 1:
			answer = slices.Sorted(maps.Keys(s))
		case s[path[1]] == nil:
			w.WriteHeader(http.StatusNotFound)
			answer = map[string]any{"error_code": 40401, "message": "not found"}
		case len(path) == 3:
			var numbers []int
			for i, text := range s[path[1]] {
				if text != "" {
					numbers = append(numbers, i+1)
				}
			}
			answer = numbers
		default:
			n, _ := strconv.Atoi(path[3])
			parts := strings.Split(s[path[1]][n-1], "|")
			version := map[string]any{"version": n, "id": n, "schema": parts[0], "schemaType": map[string]string{"avsc": "AVRO", "json": "JSON", "proto": "PROTOBUF"}[ext]}
			if answer = version; len(parts) > 1 {
				version["references"] = []any{map[string]any{"name": parts[1], "subject": parts[2], "version": 1}}
			}
		}
		_ = json.NewEncoder(w).Encode(answer)
	}))
	t.Cleanup(server.Close)
	return fmt.Sprintf("version: 1\nregistry: {name: events, url: %q, subject-name: %q}\nschemas: [{path: \"s/{subject}.%s\", subject: \"{subject}\"}]\n", server.URL, naming, ext), &asked
}

// orderWith returns an Avro record with the optional fields "NAME:TYPE".
func orderWith(fields ...string) string {
	var list []string
	for _, field := range fields {
		name, kind, _ := strings.Cut(field, ":")
		list = append(list, fmt.Sprintf(`{"name":%q,"type":["null",%q],"default":null}`, name, kind))
	}
	return `{"type":"record","name":"shop.Order","fields":[` + strings.Join(list, ",") + `]}`
}

func TestJoinByContent(t *testing.T) {
	a, ab, abc, clash := orderWith("a:int"), orderWith("a:int", "b:int"), orderWith("a:int", "b:int", "c:int"), orderWith("a:int", "b:string")
	const header = `syntax = "proto3"; package shop; `
	proto := func(path, fields string) string {
		return header + `import "` + path + `"; message Order { ` + fields + ` }`
	}
	object := func(ref, more string) string {
		return `{"type":"object","properties":{"m":{"$ref":"` + ref + `"}` + more + `}}`
	}
	money := map[string]string{"proto": header + `message Money { int64 minor = 1; }`, "json": `{"type":"integer"}`}
	for name, test := range map[string]struct {
		ext, naming string
		remote      stored
		git         []string // the last is the pull request
		want        string   // in the first finding; empty for none
	}{
		"only the current file": {"avsc", "{subject}-value", stored{"orders-value": {a, "", ab}}, []string{ab, abc}, ""},
		"git has more":          {"avsc", "{subject}", stored{"orders": {ab}}, []string{a, ab, abc}, ""},
		"already registered":    {"avsc", "{record}", stored{"shop.Order": {a, ab}}, []string{a, ab}, ""},
		"the registry's breaks": {"avsc", "{topic}-{record}", stored{"orders-shop.Order": {ab, a}}, []string{a, clash}, "(version 1 in the registry)"},
		"both break":            {"avsc", "{subject}", stored{"orders": {abc, ab}}, []string{ab, clash}, "(version 1 in git, version 1 in the registry)"},
		"other names":           {"avsc", "{subject}", stored{"orders-value": {a}}, []string{a, ab}, `set registry.subject-name to "{subject}-value"`},
		"empty registry":        {"avsc", "{subject}", stored{}, []string{a, ab}, "evctl registry push"},
		"protobuf imports": {"proto", "{subject}", stored{"money": {money["proto"]}, "orders": {proto("x/m.proto", ".shop.Money m = 1;") + "|x/m.proto|money", proto("x/m.proto", ".shop.Money m = 1; int32 a = 2;") + "|x/m.proto|money"}},
			[]string{proto("money.proto", "Money m = 1; int32 a = 2;"), proto("money.proto", "Money m = 1; int32 a = 2; int32 b = 3;")}, ""},
		"json references": {"json", "{subject}", stored{"money": {money["json"]}, "orders": {object("m", "") + "|m|money", object("m", `,"a":{"type":"string"}`) + "|m|money"}},
			[]string{object("money.json", `,"a":{"type":"string"}`), object("money.json", `,"a":{"type":"string"},"b":{"type":"string"}`)}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			settings, _ := test.remote.serve(t, test.ext, test.naming)
			r := newRepo(t).write("evctl.yaml", settings)
			if text := money[test.ext]; text != "" {
				r.write("s/money."+test.ext, text)
			}
			for i, text := range test.git {
				if i == len(test.git)-1 {
					r.branch("change")
				}
				r.commit("s/orders."+test.ext, text)
			}
			found := slices.DeleteFunc(r.must().Findings, func(f evctl.Finding) bool { return f.Severity == evctl.Info })
			if test.want == "" && len(found) > 0 || test.want != "" && (len(found) == 0 || found[0].Waived() || !strings.Contains(found[0].Message+found[0].Remedy, test.want)) {
				t.Errorf("want %q, got %+v", test.want, found)
			}
		})
	}
}

func TestConnectDetectsTheStrategy(t *testing.T) {
	r := newRepo(t).commit("orders.avsc", orderWith())
	survey, err := adopt.Look(t.Context(), r.root)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"orders": "{subject}", "orders-value": "{subject}-value", "other-value": "{subject}-value",
		"shop.Order": "{record}", "orders-shop.Order": "{topic}-{record}", "sales-shop.Order": "sales-{record}",
	} {
		settings, _ := stored{name: {orderWith()}}.serve(t, "avsc", "")
		plan := survey.Plan("main")
		_, err := survey.Connect(t.Context(), &plan, strings.Split(settings, `"`)[1])
		text := plan.Files[0].Text
		if err != nil || !strings.Contains(text, fmt.Sprintf("\n  subject-name: %q\n", want)) {
			t.Errorf("%s: want %s, got %v\n%s", name, want, err, text)
		}
	}
}

func TestANewSubjectIsNoted(t *testing.T) {
	settings, _ := stored{"orders": {orderWith()}, "refunds-value": {orderWith()}}.serve(t, "avsc", "{subject}")
	out := newRepo(t).commit("evctl.yaml", settings, "s/orders.avsc", orderWith()).branch("change").commit("s/refunds.avsc", orderWith()).must()
	if code(out, nil) != ExitClean || !slices.Contains(out.Notes, `refunds is new: the registry has no subject "refunds" yet; similar: refunds-value`) {
		t.Errorf("got %v, %q", names(out), out.Notes)
	}
}

func TestRequestsDoNotGrowWithSubjects(t *testing.T) {
	requests := func(subjects int) int64 {
		remote, r := stored{}, newRepo(t)
		for i := range subjects {
			remote[fmt.Sprint("o", i)] = []string{orderWith()}
			r.write(fmt.Sprintf("s/o%d.avsc", i), orderWith())
		}
		settings, asked := remote.serve(t, "avsc", "{subject}")
		r.commit("evctl.yaml", settings).branch("change").commit("s/o7.avsc", orderWith("a:int")).must()
		return asked.Load()
	}
	if few, many := requests(200), requests(2000); few == 0 || many > few {
		t.Errorf("%d requests with 200 subjects, %d with 2,000", few, many)
	}
}

func TestAShallowCloneNamesTheMissingHistory(t *testing.T) {
	settings, _ := stored{"orders": {orderWith()}}.serve(t, "avsc", "{subject}")
	r := newRepo(t).commit("evctl.yaml", settings, "s/orders.avsc", orderWith()).commit().branch("change").commit("s/orders.avsc", orderWith("a:int"))
	clone := &repo{t, t.TempDir()}
	clone.git("clone", "-q", "--depth=2", "file://"+r.root, ".")
	if out, err := clone.run(against("HEAD~1")); code(out, err) != ExitNotRun || !strings.Contains(err.Error(), "shallow") {
		t.Errorf("got %v, %v", names(out), err)
	}
}
