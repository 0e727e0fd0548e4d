package clients

import (
	"maps"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/evctl/evctl/tests/validation/clients/drivers"
)

func TestConfluentSerializers(t *testing.T) {
	t.Parallel()
	drivers.Need(t, "protoc", "protobuf-compiler")
	python := drivers.Python(t, "confluent_kafka", "confluent-kafka")
	generated := t.TempDir()
	output(t, exec.Command("protoc", "-Itestdata", "--python_out="+generated, "shop.proto"))

	registry, _ := startServer(t, t.TempDir(), "registry", "serve", "--listen", "127.0.0.1:0")
	const topics = "version: 1\nenvelope: {topics: {'plain.*': {plain: true}}}\n"
	files := maps.Clone(shop)
	files["evctl.yaml"] = topics + "registry: {name: events, dir: schemas, url: '" + registry + "'}\n"
	local := folder(t, files)
	remote := folder(t, map[string]string{"evctl.yaml": topics + "registry: {name: events, url: '" + registry + "'}\n"})
	client, err := sr.NewClient(sr.URLs(registry))
	must(t, err)
	_, err = client.CreateSchema(t.Context(), "order.paid", sr.Schema{Type: sr.TypeJSON, Schema: paidSchema})
	must(t, err)

	// The first two servers start before the serializers have registered anything.
	fetching := []string{"validate", "--serve", "127.0.0.1:0", "--fetch-timeout", "30s"}
	withLocal, _ := startServer(t, local, fetching...)
	remoteOnly, _ := startServer(t, remote, fetching...)
	check := func(name, address string) {
		t.Run(name, func(t *testing.T) {
			script := exec.Command(python, "-B", "testdata/serializers.py", registry, address)
			script.Env = append(os.Environ(), "PYTHONPATH="+generated)
			checkVerdicts(t, output(t, script))
		})
	}
	check("fetched by a server without local schemas", remoteOnly)
	check("fetched by a server with local schemas", withLocal)
	preloaded, _ := startServer(t, remote, "validate", "--serve", "127.0.0.1:0", "--require-all")
	check("loaded at start-up", preloaded)
	output(t, exec.Command(evctl, "-C", local, "registry", "pull"))
	output(t, exec.Command(evctl, "-C", local, "bundle"))
	bundled, _ := startServer(t, local, "validate", "--serve", "127.0.0.1:0", "--bundle", "contracts.zip")
	check("bundled", bundled)
}

func checkVerdicts(t *testing.T, lines string) {
	const records = 3 * 2 * (4 + 5) // formats, places of the id, kinds of payloads and of envelopes
	if got := strings.Count(lines, "\n"); got != records {
		t.Errorf("got %d verdicts, want %d", got, records)
	}
	exact := map[string]string{"intact": "valid", "bad-envelope": "envelope/event-id-uuid", "bad-payload": "envelope/payload-valid"}
	for line := range strings.Lines(lines) {
		fields := strings.Fields(line)
		kind, verdict := fields[1], fields[2]
		right := verdict != "valid"
		if want, ok := exact[kind]; ok {
			right = verdict == want
		}
		if !right {
			t.Errorf("wrong verdict: %s", line)
		}
	}
}

// output returns the standard output of a command that must succeed, and logs the rest.
func output(t testing.TB, cmd *exec.Cmd) string {
	t.Helper()
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}
