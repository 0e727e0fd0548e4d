package cli

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// pushed returns a workspace whose subjects a and z are registered with evctl registry serve.
func pushed(t *testing.T, settings string, files ...string) *workspace {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("curl is not installed")
	}
	t.Parallel()
	w := newWorkspace(t, serveRegistry(t))
	w.write("evctl.yaml", w.read("evctl.yaml")+settings)
	w.write("schemas/events/z/1.avsc", avroRecord("Z"))
	for i := 0; i < len(files); i += 2 {
		w.write(files[i], files[i+1])
	}
	w.commit()
	w.run(0, "evctl registry push && git switch -qc topic")
	return w
}

// accept accepts the breaks of the work tree, and merges them after a check that prints the patterns.
func (w *workspace) accept(patterns ...string) {
	w.Helper()
	w.run(1, "evctl check")
	w.run(0, "evctl accept --reason intended")
	w.commit()
	w.run(0, "evctl check", patterns...)
	w.run(0, "git switch -q main && git merge -q topic")
}

// follow runs the commands that a push printed for an administrator.
func (w *workspace) follow(advice string) {
	w.Helper()
	commands := regexp.MustCompile(`(?m)^  (curl|aws|evctl) .*`).FindAllString(advice, -1)
	w.run(0, awsStub+strings.Join(commands, " && "), `registered \d+ versions? at`)
}

func TestPushOfAnAcceptedBreak(t *testing.T) {
	w := pushed(t, "fail-on: warning\n", "schemas/events/a/1.avsc", avroRecord("A", "x"))
	w.write("schemas/events/a/2.avsc", avroRecord("A", "x:int"))
	w.write("schemas/events/z/2.avsc", avroRecord("Z", "y"))
	w.accept(`would refuse schemas/events/a/2.avsc.*FULL_TRANSITIVE`)
	w.run(0, "evctl check --all", `would refuse`)
	w.run(0, "evctl registry push --dry-run", `would refuse schemas/events/a/2.avsc: `, `"NONE"`)
	advice := w.run(1, "evctl registry push", `a/2.avsc in a-value: the registry refuses`, `every later version`, `registered 1 of 2`)
	w.registered("z-value", 2)
	w.follow(advice)
	w.registered("a-value", 2)
	w.run(0, "evctl check --all")

	w.write("schemas/events/a/3.avsc", avroRecord("A", "x:int", "y"))
	w.commit()
	w.run(0, "evctl registry push", `as version 3 of a-value`)

	// The transitive level refuses each later version, as the advice says.
	w.run(0, `curl -fsS -X PUT -H 'Content-Type: application/json' -d '{"compatibility":"FULL_TRANSITIVE"}' `+w.url+"/config/a-value")
	w.write("schemas/events/a/4.avsc", avroRecord("A", "x:int", "y", "z"))
	w.run(0, "evctl check", `would refuse schemas/events/a/4.avsc`)
	w.commit()
	w.follow(w.run(1, "evctl registry push"))

	w.write("schemas/events/a/5.avsc", avroRecord("A", "x:int", "y:int", "z"))
	w.commit()
	w.run(1, "evctl registry push", `a/5.avsc, which fails the check`)
}

func TestPushOfALaterVersionBehindAnAcceptedBreak(t *testing.T) {
	w := pushed(t, "", "schemas/events/a/1.avsc", avroRecord("A", "x"), "schemas/events/a/subject.yaml", "mode: BACKWARD\n")
	w.write("schemas/events/a/2.avsc", avroRecord("A", "x:int"))
	w.accept(`would refuse`)
	w.write("schemas/events/a/3.avsc", avroRecord("A", "x:int", "y"))
	w.commit()
	w.run(0, "evctl check", `would refuse schemas/events/a/3.avsc`)
	w.follow(w.run(1, "evctl registry push", `skipped schemas/events/a/3.avsc`, `set the level back\.`))
	w.registered("a-value", 3)
	w.clean("--all --only registry")
}

func TestPushOfAnAcceptedBreakInASharedFile(t *testing.T) {
	w := pushed(t, "import-roots: [shared]\nschemas: [{path: 'avro/{subject}.avsc'}]\n", "avro/a.avsc", avroRecord("A", "m:acme.Money"), "shared/money.avsc", avroRecord("Money", "x"))
	w.write("shared/money.avsc", avroRecord("Money", "x:int"))
	w.accept(`may refuse avro/a.avsc`)
	w.run(0, "evctl registry push --dry-run", `config/acme.Money`, `config/a-value`)
	w.follow(w.run(1, "evctl registry push", `skipped avro/a.avsc`))
	w.registered("a-value", 2, "acme.Money=acme.Money@2")
	w.run(0, "evctl check --all")
}

func TestPushOfAnAcceptedEdit(t *testing.T) {
	w := pushed(t, "", "schemas/events/a/1.avsc", avroRecord("A"), "schemas/events/a/2.avsc", avroRecord("A", "x"))
	w.write("schemas/events/a/2.avsc", avroRecord("A", "x:int"))
	w.accept(`would refuse`)
	w.run(0, "evctl check --all && git commit -q --allow-empty -m later")
	w.run(0, "evctl check --all -v", `registry/drift`, `-X DELETE`)
	w.follow(w.run(1, "evctl registry push"))
	w.registered("a-value", 3)
	w.run(0, "evctl check --all")
	w.write("schemas/events/a/3.avsc", avroRecord("A", "x:int", "y"))
	w.commit()
	w.run(0, "evctl check && evctl registry push", `as version 4`)
}

func TestAcceptedRemovalsAndTheRegistry(t *testing.T) {
	w := pushed(t, "", "schemas/events/a/1.avsc", avroRecord("A"), "schemas/events/a/2.avsc", avroRecord("A", "x"))
	w.run(0, "rm -r schemas/events/a/2.avsc schemas/events/z")
	w.accept()
	w.run(0, "evctl check --all && git commit -q --allow-empty -m later && evctl registry push", `nothing to register`)
	w.run(0, regexp.MustCompile(`curl .*`).FindString(w.run(0, "evctl check --all -v", `registry/drift`, `-X DELETE`)))
	w.clean("--all")
}

// awsStub stands in for the AWS CLI, for the options that evctl prints.
const awsStub = `aws() {
	case $2 in update-schema) operation=UpdateSchema ;; delete-schema-versions) operation=DeleteSchemaVersions ;; esac
	curl -fsS -H "X-Amz-Target: AWSGlue.$operation" -d "{\"Compatibility\":\"$8\",\"Versions\":\"$8\"}" "$AWS_ENDPOINT_URL"
}
`

func TestGluePushOfAnAcceptedBreak(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("curl is not installed")
	}
	t.Parallel()
	w := onGlue(t)
	w.write("schemas/events/a/1.avsc", avroRecord("A", "x"))
	w.commit()
	w.run(0, "evctl registry push && git switch -qc topic")
	w.write("schemas/events/a/2.avsc", avroRecord("A", "x:int", "refused"))
	w.accept(`may refuse schemas/events/a/2.avsc.*FULL_ALL`)
	w.run(0, "evctl registry push --dry-run", `may refuse`, `--compatibility NONE`)
	w.run(1, "evctl registry push", `delete-schema-versions .* --versions 2`, `rename the file to 3.avsc, and list 2 under gaps`)
	w.run(0, "evctl check --all", `has refused this version of a`)
	w.run(0, "git switch -qc renumber && git mv schemas/events/a/2.avsc schemas/events/a/3.avsc && echo 'gaps: [2]' >schemas/events/a/subject.yaml")
	w.run(0, "evctl accept --reason renumbered && evctl check")
	w.commit()
	w.run(0, "git switch -q main && git merge -q renumber")
	w.follow(w.run(0, "evctl registry push --dry-run", `delete-schema-versions .* --versions 2`, `--compatibility FULL_ALL`, `checkpoint`))
	w.write("schemas/events/a/4.avsc", avroRecord("A", "x:int", "refused", "y"))
	w.commit()
	if out := w.run(0, "evctl check && evctl registry push", `4.avsc as version 4`); strings.Contains(out, "may refuse") {
		t.Errorf("the checkpoint is past the break:\n%s", out)
	}
}
