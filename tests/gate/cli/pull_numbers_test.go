package cli

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
)

// useNames replaces the workspace's subject name template.
func (w *workspace) useNames(template string) {
	w.write("evctl.yaml", strings.Replace(w.read("evctl.yaml"), "{subject}-value", template, 1))
	w.commit()
}

func (w *workspace) delete(subject string, version int) {
	w.Helper()
	w.must(w.client.Do(w.Context(), http.MethodDelete, fmt.Sprintf("/subjects/%s/versions/%d", url.PathEscape(subject), version), nil, new(int)))
}

// verdicts returns the line and rule of each finding about a file of events.
func (w *workspace) verdicts(file string) (out []string) {
	var report struct {
		Findings []struct {
			Rule     string
			Location struct{ Line int }
		}
	}
	w.must(json.Unmarshal([]byte(w.run(0, "evctl validate --fail-on never -f json "+file)), &report))
	for _, f := range report.Findings {
		out = append(out, fmt.Sprint(f.Location.Line, " ", f.Rule))
	}
	return out
}

// versionWith returns a schema with the optional fields f1 to fN.
func versionWith(kind sr.SchemaType, n int) string {
	var names, members []string
	for i := 1; i <= n; i++ {
		names = append(names, fmt.Sprint("f", i))
		members = append(members, fmt.Sprintf("string f%d = %[1]d;", i))
	}
	switch kind {
	case sr.TypeAvro:
		return avroRecord("Paid", names...)
	case sr.TypeProtobuf:
		return `syntax = "proto3"; package shop; message Paid { string id = 99; ` + strings.Join(members, " ") + ` }`
	}
	return `{"type":"object","properties":{"id":{"type":"string"},"` + strings.Join(names, `":{"type":"string"},"`) + `":{"type":"string"}}}`
}

func TestAPullChangesNoVerdictAndLeavesNothingToPush(t *testing.T) {
	t.Parallel()
	for seed, template := range []string{"{subject}", "{subject}-value", "{record}", "{topic}-{record}"} {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			w := newWorkspace(t, serveRegistry(t))
			w.write("schemas/events/other/1.json", `{"type":"object","title":"other"}`)
			w.useNames(template)
			w.run(0, "evctl registry push")
			suffix := map[string]string{"{subject}-value": "-value"}[template]
			kinds, newest := []sr.SchemaType{sr.TypeAvro, sr.TypeJSON, sr.TypeProtobuf}, map[string]int{}
			for round := range 3 {
				var events strings.Builder
				for i, kind := range kinds {
					name := fmt.Sprint("order.paid", i)
					for range random.IntN(4) {
						newest[name]++
						w.register(name+suffix, kind, versionWith(kind, newest[name]))
						if random.IntN(3) == 0 {
							w.delete(name+suffix, newest[name])
						}
					}
					for version := 1; version <= newest[name]+1; version++ {
						for _, field := range []int{version, version + 1} {
							value := map[bool]string{true: `{"string":"x"}`, false: `"x"`}[kind == sr.TypeAvro]
							fmt.Fprintf(&events, `{"event_id":"0192a6f4-7c1e-7b3a-9d42-%012d","event_type":%q,"schema_version":%d,"aggregate_type":"order","aggregate_id":"o%[1]d",`+
								`"aggregate_version":1,"occurred_at":"2026-09-27T12:00:00.000Z","producer":"orders","correlation_id":"c","payload":{"id":"a","f%[4]d":%s}}`+"\n",
								events.Len(), name, version, field, value)
						}
					}
				}
				w.write("events.ndjson", events.String())
				before := w.verdicts("events.ndjson")
				w.run(0, "evctl registry pull && evctl check --all --only registry")
				w.commit()
				if after := w.verdicts("events.ndjson"); len(before) == 0 || !slices.Equal(before, after) {
					t.Fatalf("round %d: before the pull %q, after it %q", round, before, after)
				}
				w.run(0, "evctl registry push", `^nothing to register: .* is up to date`)
			}
		})
	}
}

func TestAGapHidesNoRemovalAndTakesNoFile(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, serveRegistry(t))
	for version := 1; version <= 6; version++ {
		w.register("a-value", sr.TypeAvro, versionWith(sr.TypeAvro, version))
	}
	for _, version := range []int{1, 2, 6} {
		w.delete("a-value", version)
	}
	w.run(0, "evctl registry pull", `3 versions, .*gap 1-2, gap 6`)
	w.commit()
	w.run(0, "git switch -qc topic && git rm -q schemas/events/a/4.avsc && echo '  - 4' >>schemas/events/a/subject.yaml")
	w.run(1, "evctl check", `registry/version-removed`)
	w.run(1, "evctl check --offline", `registry/version-removed`)
	w.run(0, "git reset -q --hard && echo '  - 4' >>schemas/events/a/subject.yaml")
	w.run(1, "evctl check", `version 4 is listed under gaps`)
	w.run(0, "git reset -q --hard")
	w.write("schemas/events/a/6.avsc", versionWith(sr.TypeAvro, 7))
	w.run(1, "evctl check", `version 6 is listed under gaps in subject.yaml, want 7`)
	w.run(0, "cd schemas/events/a && mv 6.avsc 7.avsc && evctl check && git switch -q main")
	w.commit()
	w.run(0, "evctl registry push", `7.avsc as version 7`)
}

func TestNoNameStopsAPull(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, serveRegistry(t))
	w.useNames("{subject}")
	names := []string{"a", "A", "a/../b", "a b?c#d%", "📦", strings.Repeat("é", 100), "node_modules", "subject.yaml", "a._exact", "0_x0041_", ".git", "a@1", "-", "a\\b", "a:b"}
	for _, name := range names {
		w.register(name, sr.TypeAvro, avroRecord("A"))
	}
	w.register("user", sr.TypeAvro, avroRecord("User", "a:acme.A"), "acme.A=📦@1")
	w.register("rejected/by-a-proxy", sr.TypeAvro, avroRecord("B"))
	w.fail(func(out http.ResponseWriter, r *http.Request) bool {
		switch {
		case strings.Contains(r.URL.Path, "by-a-proxy"):
			out.WriteHeader(http.StatusBadRequest)
		case r.URL.Path == "/subjects":
			listed, _ := w.client.Subjects(r.Context())
			json.NewEncoder(out).Encode(append(listed, ".", ".."))
		default:
			return false
		}
		return true
	})
	w.run(0, "evctl registry pull", `skipped \.\.: `, `skipped rejected/by-a-proxy: `, fmt.Sprintf(`pulled %d versions`, len(names)+1))
	w.commit()
	w.run(0, "evctl registry pull && git diff --exit-code", `pulled 0 versions`)
	w.run(0, "evctl registry push", `^nothing to register: .* is up to date`)
}

func TestAPullThatRestoresEveryNamePasses(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, "")
	w.register("orders", sr.TypeAvro, avroRecord("Order"))
	w.write("schemas/events/orders/1.avsc", avroRecord("Order"))
	w.useNames("{record}")
	w.run(0, "git switch -qc topic && evctl registry pull && evctl check", `remote name orders`)
}

// The files are those that release 0.2 wrote: numbered from 1, and without the remote name.
func TestARepositoryOfAnEarlierPullIsToldWhatDiffers(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, serveRegistry(t))
	const paid = `syntax = "proto3"; package shop; message Header { string id = 1; } message Paid { Header header = 1; }`
	w.register("shop.Paid", sr.TypeProtobuf, paid)
	w.write("schemas/events/shop.Paid/1.proto", paid)
	for version := 1; version <= 3; version++ {
		w.register("acme.Paid", sr.TypeAvro, versionWith(sr.TypeAvro, version))
		w.write(fmt.Sprintf("schemas/events/acme.Paid/%d.avsc", max(version-1, 1)), versionWith(sr.TypeAvro, version))
	}
	w.delete("acme.Paid", 1)
	w.useNames("{record}")
	const numbers = `acme.Paid/1.avsc is version 2 in the registry, .*/2.avsc is version 3`
	w.run(1, "evctl check --all", numbers, `as shop.Paid, not as shop.Header`)
	w.run(1, "evctl registry push", `registered 0 of 1`)
	w.run(0, "git switch -qc topic && evctl registry pull", numbers, `shop.Paid was taken for shop.Header`, `pulled 0 versions`)
	w.run(0, "rm schemas/events/acme.Paid/*.avsc && evctl registry pull", `pulled 2 versions`)
	w.accept()
	w.run(0, "evctl registry push", `^nothing to register: .* is up to date`)
}
