package ci

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestAMovedSubmoduleFailsOnlyIfSomethingLeadsIntoIt(t *testing.T) {
	const own = "version: 1\nschemas: [{path: 'events/{subject}.proto'}]\n"
	const plain = `syntax = "proto3"; message A {}`
	for name, c := range map[string]struct {
		config, schema string
		fails          bool
	}{
		"nothing": {own, plain, false},
		"path":    {"version: 1\nschemas: [{path: 'events/{subject}.proto'}, {path: 'lib/dep/{subject}.proto'}]\n", plain, true},
		"import":  {own, `syntax = "proto3"; import "dep/money.proto"; message A { dep.Money m = 1; }`, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			library := newRepo(t).commit("dep/money.proto", `syntax = "proto3"; package dep; message Money {}`)
			r := newRepo(t).commit("evctl.yaml", c.config, "events/a.proto", c.schema)
			r.git("-c", "protocol.file.allow=always", "submodule", "--quiet", "add", library.root, "lib")
			r.commit().branch("change")
			(&repo{t, filepath.Join(r.root, "lib")}).commit("zip.c", "int zip;")
			r.commit()
			for _, state := range []string{"checked out", "not checked out"} {
				out := r.must()
				noted := strings.Contains(strings.Join(out.Notes, "\n"), "submodule lib")
				if slices.Contains(names(out), "registry/not-checked") != c.fails || noted == c.fails {
					t.Errorf("%s: findings %v, notes %q", state, out.Findings, out.Notes)
				}
				r.git("submodule", "--quiet", "deinit", "-f", "lib")
			}
		})
	}
}

func TestAPathIntoASubmoduleIsOpaque(t *testing.T) {
	const object = `{"type":"object","properties":{"m":TYPE EXTRA}}`
	const document = "asyncapi: 2.6.0\nchannels: {a: {subscribe: {message: {%s}}}}"
	const record = `{"type":"record","name":"A","fields":[{"name":"m","type":TYPE} EXTRA]}`
	const property, text = `,"z":{"type":"string"}`, `{"type":"string"}`
	for name, c := range map[string]struct{ file, schema, outside, local, extra string }{
		"json":     {"{subject}.json", object, `{"$ref":"../lib/money.json"}`, text, property},
		"json id":  {"{subject}.json", `{"$id":"https://example.com/e/a.json",` + object[1:], `{"$ref":"../lib/money.json"}`, text, property},
		"asyncapi": {"a.yaml", fmt.Sprintf(document, "payload: "+object), `{"$ref":"../lib/money.json#/properties/units"}`, text, property},
		"asyncapi avro": {
			"a.yaml", fmt.Sprintf(document, "schemaFormat: application/vnd.apache.avro, payload: "+record),
			`{"$ref":"../lib/money.avsc"}`, text, `,{"name":"z","type":"int","default":0}`,
		},
		"idl":   {"{subject}.avdl", `@namespace("shop") protocol P { import schema "../lib/money.avsc"; record A { TYPE m; EXTRA } }`, "Money", "string", "int z = 0;"},
		"proto": {"{subject}.proto", `syntax = "proto3"; import "lib/money.proto"; message A { TYPE m = 1; EXTRA }`, "dep.Money", "string", "int32 z = 2;"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			library := newRepo(t).commit(
				"money.json", `{"type":"object","properties":{"units":{"type":"integer"}}}`,
				"money.avsc", `{"type":"record","name":"shop.Money","fields":[]}`,
				"money.proto", `syntax = "proto3"; package dep; message Money {}`)
			schema := func(typ, extra string) string {
				return strings.NewReplacer("TYPE", typ, "EXTRA", extra).Replace(c.schema)
			}
			file := "events/a" + filepath.Ext(c.file)
			r := newRepo(t)
			r.git("-c", "protocol.file.allow=always", "submodule", "--quiet", "add", library.root, "lib")
			r.commit("evctl.yaml", "version: 1\nschemas: [{path: 'events/"+c.file+"'}]\n", file, schema(c.outside, "")).branch("change")
			want := func(step string, rules ...string) {
				t.Helper()
				if out := r.must(); !slices.Equal(slices.Compact(names(out)), rules) {
					t.Errorf("%s: got %v, want %v", step, out.Findings, rules)
				}
			}
			r.commit(file, schema(c.outside, c.extra))
			want("checked out")
			r.git("submodule", "--quiet", "deinit", "-f", "lib")
			want("not checked out")
			r.commit(file, schema(c.local, c.extra))
			want("another type", "compat/undecided")
			absent := find(t, r.must(), "compat/undecided")
			r.git("-c", "protocol.file.allow=always", "submodule", "--quiet", "update", "--init")
			if f := find(t, r.must(), "compat/undecided"); f.ID() != absent.ID() || f.Digest != absent.Digest {
				t.Errorf("checked out: got %v, want %v", f, absent)
			}
			r.edit("evctl.yaml", "schemas:", "external: [dep]\nschemas:").commit().git("branch", "local")
			r.commit(file, schema(c.outside, ""))
			find(t, r.must(against("local")), "compat/undecided")
			r.git("submodule", "--quiet", "deinit", "-f", "lib")

			r.git("update-index", "--cacheinfo", "160000,"+strings.Repeat("1", 40)+",lib")
			r.commit()
			if f := find(t, r.must(), "registry/not-checked"); !strings.Contains(f.Remedy, "git submodule update --init lib") {
				t.Errorf("another pin: got the remedy %q", f.Remedy)
			}
		})
	}
}

func TestACheckedOutSubmoduleIsReadWhereItMatters(t *testing.T) {
	const record = `{"type":"record","name":"shop.A","fields":[{"name":"m","type":"Money"}]}`
	for name, c := range map[string]struct {
		paths, file, schema string
		want                []string
	}{
		"own namespace":   {"", "events/a.avsc", record, nil},
		"import root":     {"", "events/a.proto", `syntax = "proto3"; import "money.proto"; message A { Money m = 1; }`, nil},
		"own package":     {"", "events/a.proto", `syntax = "proto3"; import "lib/money.proto"; message A { Rate r = 1; }`, nil},
		"configured path": {", {path: 'lib/{subject}.avsc'}", "events/a.json", `{"type":"object"}`, nil},
		"typo":            {"", "events/a.json", `{"$ref":"../lib/typo.json"}`, []string{"registry/ref-unresolved"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			library := newRepo(t).commit(
				"money.avsc", `{"type":"record","name":"shop.Money","fields":[]}`,
				"money.proto", `syntax = "proto3"; message Money {} message Rate {}`)
			r := newRepo(t)
			r.git("-c", "protocol.file.allow=always", "submodule", "--quiet", "add", library.root, "lib")
			r.commit("evctl.yaml", "version: 1\nschemas: [{path: 'events/{subject}"+filepath.Ext(c.file)+"'}"+c.paths+"]\n").branch("change")
			if out := r.commit(c.file, c.schema).must(); !slices.Equal(names(out), c.want) {
				t.Errorf("got %v, want %v", out.Findings, c.want)
			}
		})
	}
}

func TestEventsAreValidatedAgainstACheckedOutSubmodule(t *testing.T) {
	const event = `{"event_id":"0192f0c1-7b1e-7c3a-9b1a-0123456789ab","event_type":"order.paid","schema_version":1,"aggregate_type":"order",` +
		`"correlation_id":"c-1","producer":"shop","aggregate_id":"o-1","aggregate_version":1,"occurred_at":"2026-11-01T10:00:00.000Z","payload":{"total":5}}`
	const config = "version: 1\nschemas: [{path: 'events/{subject}.v{version}.json'}]\nenvelope: {events: [a.ndjson]}\n"
	library := newRepo(t).commit("money.json", `{"type":"integer"}`)
	r := newRepo(t)
	r.git("-c", "protocol.file.allow=always", "submodule", "--quiet", "add", library.root, "lib")
	r.commit("evctl.yaml", config, "events/order.paid.v1.json", `{"properties":{"total":{"$ref":"../lib/money.json"}}}`).branch("change")
	if out := r.commit("a.ndjson", event).must(all); code(out, nil) != 0 {
		t.Errorf("a valid event: got %v", out.Findings)
	}
	if out := r.edit("a.ndjson", ":5", ":true").must(all); code(out, nil) != 1 {
		t.Errorf("an invalid event: got %v", out.Findings)
	}
}

func TestABaselineHoldsForABreakThatCameWithASubmodule(t *testing.T) {
	library := newRepo(t).commit("money.json", `{"type":"integer"}`)
	r := newRepo(t).commit("evctl.yaml", referencesConfig, "a.json", `{"properties":{"m":{"type":"string"}}}`)
	r.git("-c", "protocol.file.allow=always", "submodule", "--quiet", "add", library.root, "lib")
	r.commit("a.json", `{"properties":{"m":{"$ref":"lib/money.json"}}}`)
	find(t, r.must(all), "registry/not-checked")
	r.must(all, writeBaseline)
	if out := r.commit().must(all); code(out, nil) != 0 {
		t.Errorf("got %v", out.Findings)
	}
}
