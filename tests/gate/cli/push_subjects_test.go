package cli

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
)

func TestWhatCannotBeRegisteredFailsItsPullRequestAlone(t *testing.T) {
	w := pushed(t, "")
	w.write("schemas/events/author/1.json", `{"type":"object","properties":{"book":{"$ref":"../book/1.json"}}}`)
	w.write("schemas/events/book/1.json", `{"type":"object","properties":{"author":{"$ref":"../author/1.json"}}}`)
	w.write("schemas/events/shelf/1.json", `{"type":"object","properties":{"book":{"$ref":"../book/1.json"}}}`)
	w.commit()
	w.run(1, "evctl check", `cycle of references`, `shelf needs .*book/1.json`, `registry/would-refuse`)
	w.run(0, "git switch -q main && git merge -q topic && git switch -qc other")
	w.write("schemas/events/z/2.avsc", avroRecord("Z", "y"))
	w.commit()
	w.run(0, "evctl check && git switch -q main && git merge -q other")
	w.run(1, "evctl registry push", `cycle of references`, `registered 1 of 4`)
	w.registered("z-value", 2)
}

func TestAFailingSubjectKeepsItsSharedFileOut(t *testing.T) {
	w := pushed(t, "import-roots: [shared]\nschemas: [{path: 'avro/{subject}.avsc'}]\n", "avro/a.avsc", avroRecord("A", "m:acme.Money"), "shared/money.avsc", avroRecord("Money", "x"))
	w.must(w.client.SetCompatibility(t.Context(), sr.SetCompatibility{Level: sr.CompatNone}, "acme.Money")[0].Err)
	w.run(0, "git switch -q main")
	w.write("shared/money.avsc", avroRecord("Money", "x:int"))
	w.write("schemas/events/z/2.avsc", avroRecord("Z", "y"))
	w.commit()
	w.run(1, "evctl registry push", `registered 1 of 3`)
	w.registered("acme.Money", 1)
	w.registered("z-value", 2)
}

func TestWhatTheRegistryHasIsNotGated(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, "")
	w.register("legacy-value", sr.TypeAvro, `{"type":"record","name":"L","fields":[{"name":"note","type":"string","default":null}]}`)
	w.run(0, "evctl registry pull")
	w.write("schemas/events/a/1.avsc", avroRecord("A"))
	w.commit()
	w.run(1, "evctl check --all", `legacy/1.avsc`)
	w.run(0, "evctl registry push", `registered 1 version at`)
}

func TestAForbiddenSubjectHoldsBackNoOther(t *testing.T) {
	w := pushed(t, "")
	w.run(0, "git switch -q main")
	w.write("schemas/events/a/1.avsc", avroRecord("A"))
	w.write("schemas/events/b/1.avsc", avroRecord("B", "a:acme.A"))
	w.write("schemas/events/z/2.avsc", avroRecord("Z", "y"))
	w.commit()
	w.fail(func(out http.ResponseWriter, r *http.Request) bool {
		hit := r.Method == http.MethodPost && strings.HasPrefix(r.URL.Path, "/subjects/a-value")
		if hit {
			out.WriteHeader(http.StatusForbidden)
		}
		return hit
	})
	w.run(3, "evctl registry push", `403`, `skipped schemas/events/b/1.avsc`)
	w.registered("z-value", 2)
}

func TestPushAfterARollback(t *testing.T) {
	for name, files := range map[string][3]string{"versions": {"schemas/events/a/1.avsc", "schemas/events/a/2.avsc", "schemas/events/a/3.avsc"}, "in place": {"avro/a.avsc", "avro/a.avsc", "avro/a.avsc"}} {
		t.Run(name, func(t *testing.T) {
			w := pushed(t, "schemas: [{path: 'avro/{subject}.avsc'}]\n", "avro/b.avsc", avroRecord("B"), files[0], avroRecord("A"))
			w.write(files[1], avroRecord("A", "mistake"))
			w.commit()
			w.run(0, "git switch -q main && git merge -q topic && evctl registry push && git switch -q topic")
			w.write(files[2], avroRecord("A"))
			w.commit()
			w.run(0, "evctl check && git switch -q main && git merge -q topic", `latest remains version 2`)
			advice := w.run(1, "evctl registry push", `latest remains version 2`)
			w.run(0, regexp.MustCompile(`curl .*`).FindString(advice)+" && evctl registry push", `as version 3`)
			w.run(0, "evctl registry push", `is up to date`)
		})
	}
}

func TestARollbackWithinOnePush(t *testing.T) {
	w := pushed(t, "")
	w.run(0, "git switch -q main")
	w.write("schemas/events/a/1.avsc", avroRecord("A"))
	w.write("schemas/events/a/2.avsc", avroRecord("A", "mistake"))
	w.write("schemas/events/a/3.avsc", avroRecord("A"))
	w.commit()
	w.run(1, "evctl registry push", `latest remains version 2`)
}

func TestPushRestoresNoDeletedVersion(t *testing.T) {
	w := pushed(t, "", "schemas/events/z/2.avsc", avroRecord("Z", "mistake"))
	w.delete("z-value", 2)
	w.run(1, "git switch -q main && evctl registry push", `was deleted in the registry`)
	w.registered("z-value", 1)
	w.write("schemas/events/z/3.avsc", avroRecord("Z", "mistake", "y"))
	w.commit()
	w.run(0, "evctl registry push", `3.avsc as version 3`)

	w.register("z-value", sr.TypeAvro, avroRecord("Z", "mistake", "y", "direct"))
	w.run(0, "evctl registry push", `lacks the latest version of z-value, version 4`, `nothing to register at`)
}
