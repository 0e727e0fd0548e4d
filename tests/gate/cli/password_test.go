package cli

import (
	"strings"
	"testing"
)

// The user is "localhost", so that a URL that is misread leads to loopback too.
func TestNoMalformedURLPrintsItsPassword(t *testing.T) {
	t.Parallel()
	w := newRepository(t, "")
	w.write("schemas/events/a/1.json", `{"type":"object"}`)
	w.commit()
	configured := func(keys string) string {
		return `printf 'version: 1\n` + keys + `\n' "$U" >other.yaml; evctl -c other.yaml check --all; evctl -c other.yaml config verify`
	}
	commands := []string{
		configured(`registry: {name: events, dir: schemas, url: "%s"}`),
		configured(`consumers: ["%s"]`),
		`evctl init --registry "$U"`, `evctl registry import --data data "$U"`,
		`evctl validate "$U"`, `evctl validate "kafka://${U#*//}"`, `evctl compat "$U" "$U"`, `evctl check --against "$U"`, `evctl "$U"`,
		`evctl validate --fork-of "postgres://${U#*//}" "postgres://${U#*//}"`,
		`evctl pavedroad sql --database "postgres://${U#*//}"`,
		`evctl outbox status --database "postgres://${U#*//}"`,
		`evctl outbox republish --database postgres://127.0.0.1:1/x --since 1h --broker "kafka://${U#*//}"`,
		`EVCTL_REGISTRY_STORE="postgres://${U#*//}" evctl registry import http://127.0.0.1:1`,
		`EVCTL_REGISTRY_OAUTH_URL="$U" EVCTL_REGISTRY_OAUTH_CLIENT_ID=a EVCTL_REGISTRY_OAUTH_CLIENT_SECRET=b evctl registry import --data data http://127.0.0.1:1`,
		`export AWS_ENDPOINT_URL="$U" AWS_EC2_METADATA_DISABLED=true AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b; ` +
			configured(`registry: {name: events, dir: schemas, glue: {region: eu-west-1}}%.0s`),
	}
	w.run(2, "evctl probe --method POST http://localhost:plum/"+password+"@127.0.0.1:1/x", `credential`)
	for _, start := range []string{"http://localhost:plum#", "http://localhost:plum/", "http://localhost:plum,", "http://localhost:plum %", "http://localhost:1/plum", "http://localhost:1?plum", "htp://localhost:plum"} {
		for _, command := range commands {
			out := w.run(0, "U='"+start+"tree@127.0.0.1:1/x'; "+command+"; true", `evctl: `)
			if strings.Contains(out, "plum") || strings.Contains(out, "tree@") {
				t.Errorf("%s with %s:\n%s", command, start, out)
			}
		}
	}
}
