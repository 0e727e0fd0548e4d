package cli

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
)

const merge = "git switch -q main && git merge -q topic"

func TestARenamedSubjectIsComparedUnderBothNames(t *testing.T) {
	w := pushed(t, "", "schemas/events/a/1.avsc", avroRecord("A", "x:int"))
	w.register("orders", sr.TypeAvro, avroRecord("A", "x"))
	w.must(w.client.SetCompatibility(t.Context(), sr.SetCompatibility{Level: sr.CompatNone}, "orders")[0].Err)
	w.write("schemas/events/a/subject.yaml", "remote-name: orders\n")
	w.commit()
	w.run(1, "evctl check", `version 1 in the registry.*compat/`)
	w.run(1, merge+" && evctl registry push", `skipped schemas/events/a/1.avsc`)
	w.registered("orders", 1)

	w.register("z-value", sr.TypeAvro, avroRecord("Z", "direct"))
	w.write("schemas/events/z/subject.yaml", "remote-name: other\n")
	w.write("schemas/events/z/2.avsc", avroRecord("Z", "direct:int"))
	w.run(1, "evctl check", `z/2.avsc.*version 2 in the registry`)
}

func TestDifferentSubjectsShareNoRemoteName(t *testing.T) {
	w := pushed(t, "")
	w.write("schemas/events/copy/subject.yaml", "remote-name: z-value\n")
	w.write("schemas/events/copy/1.avsc", avroRecord("Z"))
	w.run(0, "evctl check")
	w.write("schemas/events/copy/1.avsc", avroRecord("Z", "copy"))
	w.write("schemas/events/z/2.avsc", avroRecord("Z", "y"))
	w.write("schemas/events/a/1.avsc", avroRecord("A"))
	w.commit()
	w.run(1, "evctl check", `z has the same name`, `copy has the same name`)
	w.run(1, merge+" && evctl registry push", `registered 1 of 3`)
	w.registered("z-value", 1)
}

func TestABadRemoteNameFailsItsPullRequestAlone(t *testing.T) {
	for _, name := range []string{`".."`, `"x\ty"`} {
		t.Run(name, func(t *testing.T) {
			w := pushed(t, "")
			w.write("schemas/events/a/subject.yaml", "remote-name: "+name+"\n")
			w.write("schemas/events/a/1.avsc", avroRecord("A"))
			w.write("schemas/events/z/2.avsc", avroRecord("Z", "y"))
			w.commit()
			w.run(1, "evctl check", `registry/would-refuse`)
			w.run(1, merge+" && evctl registry push", `registered 1 of 2`)
			w.registered("z-value", 2)
		})
	}
}

func TestAFailedWriteDoesNotDenyTheCheck(t *testing.T) {
	w := pushed(t, "")
	w.write("schemas/events/z/2.avsc", avroRecord("Z", "y"))
	w.commit()
	w.must(w.client.Do(t.Context(), http.MethodPut, "/mode/z-value", map[string]string{"mode": "READONLY"}, &struct{}{}))
	if out := w.run(3, merge+" && evctl registry push"); strings.Contains(out, "did not run") {
		t.Error(out)
	}
}

func TestAWithdrawnVersionStaysOutAfterAHotfix(t *testing.T) {
	w := pushed(t, "", "schemas/events/z/2.avsc", avroRecord("Z", "mistake"))
	w.delete("z-value", 2)
	w.register("z-value", sr.TypeAvro, avroRecord("Z", "mistake", "hotfix"))
	w.run(0, "git switch -q main && evctl registry push", `version 3; evctl registry pull adds it`, `nothing to register`)
	w.registered("z-value", 3)
}

func TestPushDoesNotPromiseWhatPullSkips(t *testing.T) {
	w := pushed(t, "")
	w.must(w.client.SetCompatibility(t.Context(), sr.SetCompatibility{Level: sr.CompatNone}, "z-value")[0].Err)
	w.register("z-value", sr.TypeJSON, `{"type":"object"}`)
	w.run(0, "git switch -q main && evctl registry push", `pull skips it: in another format`)
}

func TestAFileGetsItsOwnNumberInTheRegistry(t *testing.T) {
	w := pushed(t, "")
	w.register("z-value", sr.TypeAvro, avroRecord("Z", "mistake"))
	w.delete("z-value", 2)
	w.write("schemas/events/z/2.avsc", avroRecord("Z", "y"))
	w.run(1, "evctl check -v", `would be version 3`, `rename the file to 3.avsc, and list 2 under gaps`)
	w.run(1, "cd schemas/events/z && mv 2.avsc 4.avsc && echo 'gaps: [2-3]' >subject.yaml && evctl check -v", `to 3.avsc, and take 3 off gaps`)
	w.run(0, "cd schemas/events/z && mv 4.avsc 3.avsc && echo 'gaps: [2]' >subject.yaml && evctl check")
	w.commit()
	w.run(0, merge+" && evctl registry push && git switch -q topic", `3.avsc as version 3`)

	w.write("schemas/events/z/4.avsc", avroRecord("Z", "y"))
	w.run(0, "evctl check", `version 4 of z gets no number`)
	w.write("schemas/events/z/4.avsc", avroRecord("Z"))
	w.commit()
	w.run(1, merge+" && evctl registry push", `edit this file so that it differs`)
	w.write("schemas/events/z/5.avsc", avroRecord("Z", "y", "back"))
	w.commit()
	w.run(1, "evctl registry push", `skipped schemas/events/z/5.avsc`, `would be version 4`)
	w.run(0, "git switch -q topic && git merge -q main && git mv -f schemas/events/z/5.avsc schemas/events/z/4.avsc")
	w.accept()
	w.run(0, "evctl registry push && git switch -q topic", `4.avsc as version 4`)
	w.write("schemas/events/z/5.avsc", avroRecord("Z", "y", "back", "next")) // the earlier 5.avsc was renamed, not deleted
	w.run(0, "evctl check")
}

func TestAPulledReferenceMayHaveTheNameOfItsFile(t *testing.T) {
	w := pushed(t, "")
	w.register("n-value", sr.TypeJSON, `{"type":"object","properties":{"a":{"type":"string"}}}`)
	w.register("r.r-value", sr.TypeJSON, `{"type":"object","properties":{"n":{"$ref":"1.json"}}}`, "1.json=n-value@1")
	w.write("event.ndjson", `{"event_id":"0192a6f4-7c1e-7b3a-9d42-000000000001","event_type":"r.r","schema_version":1,"aggregate_type":"order","aggregate_id":"o",`+
		`"aggregate_version":1,"occurred_at":"2026-09-27T12:00:00.000Z","producer":"orders","correlation_id":"c","payload":{"n":{"a":"x"}}}`)
	w.run(0, "git switch -q main && evctl registry pull")
	w.commit()
	w.run(0, "evctl validate event.ndjson && evctl registry push", `is up to date`)
	w.write("schemas/events/r.r/2.json", `{"type":"object","properties":{"n":{"type":"object","properties":{"a":{"type":"integer"}}}}}`)
	w.run(1, "evctl check --offline", `compat/`)
}

func TestNamesakesWithTheSameVersionsAreRegisteredOnce(t *testing.T) {
	w := pushed(t, "")
	w.write("schemas/events/copy/subject.yaml", "remote-name: z-value\n")
	w.write("schemas/events/copy/1.avsc", avroRecord("Z"))
	w.write("schemas/events/copy/2.avsc", avroRecord("Z", "y"))
	w.write("schemas/events/z/2.avsc", avroRecord("Z", "y"))
	w.write("schemas/events/a/1.avsc", `{"type":"record","name":"A","fields":[{"name":"z","type":"acme.Z"}]}`)
	w.write("schemas/events/a/subject.yaml", "references: {1: [acme.Z=z@2]}\n")
	w.commit()
	w.run(0, "evctl check --all")
	w.run(0, merge+" && evctl registry push", `registered 2 versions`)
	for i, fields := range [][]string{{"y", "x"}, {"y", "x", "w"}} {
		w.write(fmt.Sprintf("schemas/events/z/%d.avsc", i+3), avroRecord("Z", fields...))
		w.commit()
		w.run(0, "evctl registry push", `registered 1 version`)
	}
	w.run(0, "evctl check --all && evctl registry push", `is up to date`)
	w.registered("z-value", 4)
}

func TestAWithdrawnVersionStaysOutAfterEarlierContentReturns(t *testing.T) {
	w := pushed(t, "", "schemas/events/z/2.avsc", avroRecord("Z", "mistake"))
	w.delete("z-value", 1)
	w.delete("z-value", 2)
	w.register("z-value", sr.TypeAvro, avroRecord("Z"))
	w.run(1, "git switch -q main && evctl registry push", `nothing to register`, `was deleted in the registry`)
	w.write("schemas/events/z/3.avsc", avroRecord("Z"))
	w.write("schemas/events/z/4.avsc", avroRecord("Z", "mistake"))
	w.commit()
	w.run(0, "evctl registry push", `4.avsc as version 4`)
}

func TestAFileAfterARepeatIsOnlyWarnedOf(t *testing.T) {
	w := pushed(t, "", "schemas/events/z/2.avsc", avroRecord("Z")+"\n")
	w.write("schemas/events/z/3.avsc", avroRecord("Z", "y"))
	w.commit()
	w.run(0, "evctl check", `warning: version 3 of z would be version 2`)
	w.run(0, merge+" && evctl registry push", `3.avsc as version 2`)
}

func TestARevertOfAWithdrawnVersionIsNotInherited(t *testing.T) {
	w := pushed(t, "", "schemas/events/z/2.avsc", avroRecord("Z", "mistake"))
	w.delete("z-value", 2)
	w.write("schemas/events/z/3.avsc", avroRecord("Z"))
	w.run(0, "evctl check", `version 3 of z gets no number`)
}

func TestAChangedSubjectNameIsComparedUnderBothNames(t *testing.T) {
	w := pushed(t, "", "schemas/events/a/1.avsc", avroRecord("A", "x:int"))
	w.register("a", sr.TypeAvro, avroRecord("A", "x"))
	w.must(w.client.SetCompatibility(t.Context(), sr.SetCompatibility{Level: sr.CompatNone}, "a")[0].Err)
	w.write("evctl.yaml", strings.Replace(w.read("evctl.yaml"), "{subject}-value", "{subject}", 1))
	w.commit()
	w.run(1, "evctl check", `error: .*version 1 in the registry.*compat/`)
}

func TestAnotherRegistryIsComparedInItsPullRequest(t *testing.T) {
	for _, key := range []string{"url", "context", "first url"} {
		t.Run(key, func(t *testing.T) {
			w := pushed(t, "")
			other, subject := w, ":.team:z-value"
			setting := "url: '" + w.url + "', context: team"
			if key != "context" {
				other, subject = newWorkspace(t, serveRegistry(t)), "z-value"
				setting = "url: '" + other.url + "'"
				w.fault.Store(new(func(out http.ResponseWriter, _ *http.Request) bool { // the former registry is gone
					out.WriteHeader(http.StatusGone)
					return true
				}))
			}
			if key == "first url" {
				w.run(0, "git switch -q main")
				w.configure("")
				w.run(0, "git switch -qC topic")
			}
			w.configure(setting)
			w.run(0, "evctl check --only compat,registry", `knows no subject of this repository`)
			w.run(0, "evctl check --only compat,registry -v", `the registry has no subject "z-value"`)
			other.register(subject, sr.TypeAvro, `{"type":"record","name":"Z","namespace":"acme","fields":[{"name":"needed","type":"int"}]}`)
			w.run(1, "evctl check --only compat", `error: .*version 1 in the registry.*compat/`)
		})
	}
}

func TestANewVersionIsCheckedUnderTheSettingsOfItsNamesakes(t *testing.T) {
	first, broken := avroRecord("A", "x"), avroRecord("A", "x:int")
	w := pushed(t, "", "schemas/events/a/1.avsc", first, "schemas/events/a/subject.yaml", "remote-name: shared\nmode: NONE\n",
		"schemas/events/b/1.avsc", first, "schemas/events/b/subject.yaml", "remote-name: shared\n")
	w.write("schemas/events/a/2.avsc", broken)
	w.commit()
	w.run(1, "evctl check --offline", `a/2.avsc.*compat/`)
	w.run(1, "evctl check", `a/2.avsc.*compat/`, `a is also checked under the settings of b`)
	w.run(1, merge+" && evctl registry push", `skipped schemas/events/a/2.avsc`)
	w.registered("shared", 1)
}

func TestANamesakeKeepsItsSayInAChangeThatRenamesIt(t *testing.T) {
	first := avroRecord("A", "x")
	w := pushed(t, "", "schemas/events/a/1.avsc", first, "schemas/events/a/subject.yaml", "remote-name: b-value\nmode: NONE\n", "schemas/events/b/1.avsc", first)
	w.write("schemas/events/a/2.avsc", avroRecord("A", "x:int"))
	w.write("schemas/events/b/subject.yaml", "remote-name: other\n")
	w.run(1, "evctl check", `a/2.avsc.*compat/`)
}

func TestTheConsumersOfANamesakeHaveASayInABreak(t *testing.T) {
	first := avroRecord("A", "x")
	w := pushed(t, "", "schemas/events/a/1.avsc", first, "schemas/events/a/subject.yaml", "remote-name: b-value\n", "schemas/events/b/1.avsc", first,
		"billing/contract.yaml", "apiVersion: evctl/v1\nkind: Service\nmetadata: {name: billing, owner: '@billing'}\nspec: {consumes: [{topic: b, events: {b: [1]}}]}\n")
	w.write("schemas/events/a/2.avsc", avroRecord("A", "x:int"))
	w.run(1, "evctl accept --reason intended; evctl check --only compat", `consumer billing`)
}
