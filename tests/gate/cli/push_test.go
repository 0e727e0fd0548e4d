package cli

import (
	"net/http"
	"testing"

	"github.com/hamba/avro/v2"
)

func TestPushRegistersReferencesFirst(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, "")
	w.write("schemas/events/a/1.avsc", avroRecord("A", "m:acme.Money"))
	w.write("schemas/events/money/1.avsc", avroRecord("Money", "u:acme.Unit"))
	w.write("schemas/events/unit/1.avsc", avroRecord("Unit"))
	w.write("schemas/events/b/1.json", `{"type":"object","properties":{"z":{"$ref":"events/z@2#/properties/n"}}}`)
	w.write("schemas/events/z/1.json", `{"type":"object","title":"z","properties":{"n":{"type":"integer"}}}`)
	w.write("schemas/events/z/2.json", `{"type":"object","properties":{"n":{"type":"integer"}}}`)
	w.write("schemas/events/c/1.proto", `syntax = "proto3"; import "acme/id.proto"; import "google/protobuf/timestamp.proto"; message C { Id id = 1; google.protobuf.Timestamp at = 2; }`)
	w.write("shared/acme/id.proto", `syntax = "proto3"; message Id { string text = 1; }`)
	w.write("evctl.yaml", w.read("evctl.yaml")+"import-roots: [shared]\n")
	w.commit()

	w.run(0, "evctl registry push --dry-run", `(?s)unit-value.*money-value.*a-value.*would register 8 versions`)
	if subjects, err := w.client.Subjects(t.Context()); err != nil || len(subjects) > 0 {
		t.Fatalf("after a dry run: %v, %v", subjects, err)
	}
	w.run(0, "evctl registry push & evctl registry push && wait $!")
	w.registered("a-value", 1, "acme.Money=money-value@1")
	w.registered("b-value", 1, "events/z@2=z-value@2")
	w.registered("c-value", 1, "acme/id.proto=acme/id.proto@1")
	w.registered("z-value", 2)
	w.run(0, "evctl registry push", `^nothing to register`)
	w.clean("--all --only registry")
}

func TestPushNeedsTheDefaultBranchAndTheGate(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, "")
	w.write("schemas/events/a/1.avsc", avroRecord("A", "x"))
	w.run(2, "evctl registry push", `1.avsc has changes that are not committed`)
	w.run(0, "git update-ref refs/remotes/origin/main HEAD")
	w.commit()
	w.run(2, "evctl registry push", `commits that origin/main does not have`)
	w.run(0, "git update-ref -d refs/remotes/origin/main && git checkout -qb topic")
	w.run(2, "evctl registry push", `not on the default branch`)
	w.run(0, "git checkout -q main && evctl registry push")

	w.write("schemas/events/a/2.avsc", avroRecord("A", "x:int"))
	w.commit()
	w.write("schemas/events/b/1.avsc", avroRecord("B"))
	w.commit()
	w.run(0, "evctl check")
	w.run(1, "evctl registry push", `skipped schemas/events/a/2.avsc, which fails the check`, `registered 1 of 2`)
	w.registered("b-value", 1)
	w.registered("a-value", 1)
	w.run(0, "evctl check --baseline write")
	w.run(2, "evctl registry push", `not committed`)
	w.commit()
	w.write("README.md", "later")
	w.commit()
	w.run(0, "evctl registry push", `registered 1 version at`)
}

func TestPushOfAFileEditedInPlace(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, "")
	w.write("evctl.yaml", w.read("evctl.yaml")+"schemas: [{path: 'avro/{subject}.avsc'}]\n")
	w.write("avro/a.avsc", avroRecord("A", "m:acme.Money"))
	for _, fields := range [][]string{nil, {"x"}} {
		w.write("avro/money.avsc", avroRecord("Money", fields...))
		w.commit()
		w.run(0, "evctl registry push", `registered 2 versions`)
	}
	w.registered("a-value", 2, "acme.Money=money-value@2")
}

func TestPushTurnsAvroIDLIntoASchema(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, "")
	w.write("schemas/events/a/1.avdl", `@namespace("acme") protocol P { enum E { X } record M { E e; } record A { M first; M second; union { null, A } next = null; } }`)
	w.commit()
	w.run(0, "evctl registry push", `registered 1 version`)
	w.run(0, "evctl registry push", `nothing to register`)
	registered, err := w.client.SchemaByVersion(t.Context(), "a-value", 1)
	w.must(err)
	if schema, err := avro.Parse(registered.Schema.Schema); err != nil || schema.(avro.NamedSchema).FullName() != "acme.A" {
		t.Errorf("%v in %s", err, registered.Schema.Schema)
	}
}

func TestTheNextPushFinishes(t *testing.T) {
	t.Parallel()
	for _, f := range faults() {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			w := newWorkspace(t, "")
			w.write("schemas/events/a/1.avsc", avroRecord("A"))
			w.write("schemas/events/b/1.avsc", avroRecord("B", "a:acme.A"))
			w.commit()
			w.fail(func(out http.ResponseWriter, r *http.Request) bool {
				hit := r.Method == http.MethodPost && r.URL.Path == "/subjects/b-value/versions"
				if hit {
					f.answer(out, r)
				}
				return hit
			})
			code := 3
			if f.refusal {
				code = 1
			}
			w.run(code, "evctl registry push"+f.flags, f.says, `b/1.avsc in b-value`, `registered 1 of 2 versions`)
			w.fault.Store(nil)
			w.run(0, "evctl registry push", `registered 1 version at`)
			w.registered("b-value", 1, "acme.A=a-value@1")
		})
	}
}

func TestPushSkipsASubjectWithAnOpaqueType(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, "")
	w.write("schemas/events/a/1.avsc", avroRecord("A", "m:dep.Money"))
	w.write("schemas/events/b/1.avsc", avroRecord("B"))
	w.write("evctl.yaml", w.read("evctl.yaml")+"external: [dep]\n")
	w.commit()
	w.run(0, "evctl registry push", `skipped a: the schema needs dep.Money`)
	w.registered("b-value", 1)
}
