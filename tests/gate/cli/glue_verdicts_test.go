package cli

import (
	"net/http/httptest"
	"strings"
	"testing"
)

// onGlue returns a repository whose remote registry is an empty slowGlue.
func onGlue(t *testing.T) *workspace {
	server := httptest.NewServer(&slowGlue{})
	t.Cleanup(server.Close)
	w := newRepository(t, "glue: {registry: pushed, region: eu-west-1}")
	w.env = append(w.env, "AWS_ENDPOINT_URL="+server.URL, "AWS_EC2_METADATA_DISABLED=true", "AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY="+password)
	return w
}

func TestGlueFailedVersionUsesUpItsNumber(t *testing.T) {
	t.Parallel()
	w := onGlue(t)
	w.write("schemas/events/a/1.avsc", avroRecord("A"))
	w.write("schemas/events/a/2.avsc", avroRecord("A", "refused"))
	w.commit()
	const rename = `rename the file to 3.avsc, and list 2 under gaps`
	w.run(1, "evctl registry push", `FAILURE`, rename)
	w.run(1, "evctl check --all", `keeps the text as version 2`, rename)

	w.run(0, "git switch -qc topic")
	w.write("schemas/events/a/2.avsc", avroRecord("A", "x"))
	w.run(1, "evctl check", `error: version 2 of a would be version 3`)
	w.run(0, "mv schemas/events/a/2.avsc schemas/events/a/3.avsc && echo 'gaps: [2]' >schemas/events/a/subject.yaml")
	w.run(1, "evctl check -v", `registry .*1 unasked version`)
	w.accept(`the registry may refuse schemas/events/a/3.avsc`)
	w.run(0, "evctl registry push", `3.avsc as version 3`)
	w.run(0, "evctl check --all")
}

func TestGlueJSONSchema(t *testing.T) {
	t.Parallel()
	w := onGlue(t)
	w.run(0, "evctl registry new a")
	w.commit()
	w.run(0, "evctl registry push && git switch -qc topic", `as version 1`)
	w.run(0, "evctl check --all -v", `✓ registry`)
	first := w.read("schemas/events/a/1.json")

	w.write("schemas/events/a/2.json", strings.Replace(first, "http://json-schema.org/draft-07/schema#", "https://json-schema.org/draft/2020-12/schema", 1))
	w.run(1, "evctl check", `draft 2020-12 of JSON Schema, and AWS Glue has only`)

	w.write("schemas/events/a/2.json", strings.Replace(first, `"id": {`, `"note": {"type": "string"}, "id": {`, 1))
	w.run(0, "evctl check", `warning: the registry cannot be asked in advance, and its mode FULL_ALL may refuse`)
	w.commit()
	w.run(0, "git switch -q main && git merge -q topic && evctl registry push", `as version 2`)

	w.run(0, "git rm -q evctl.yaml && git commit -qm unconfigured")
	w.run(0, "git remote add origin https://github.com/acme/orders.git")
	w.run(0, "evctl init --registry glue:eu-west-1/pushed", `registry glue:pushed: subject names`, `signs in to AWS`, `aws-region: eu-west-1`)
	w.run(0, "evctl check --all -v", `registry glue:pushed`, `✓ registry`)

	w.write("evctl.yaml", "{version: 1, registry: {name: events, dir: schemas}}\n")
	w.run(0, "evctl init --registry glue:eu-west-1/pushed", `evctl.yaml +names the registry`)
	w.run(0, "evctl check --all -v", `registry glue:pushed`, `✓ registry`)
}
