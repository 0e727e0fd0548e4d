package journey

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/evctl/evctl/tests/schemas/server/servertest"
	"github.com/evctl/evctl/tests/support/evctltest"
	"github.com/evctl/evctl/tests/validation/clients/drivers"
)

func TestVersionsWithConfluentSerializer(t *testing.T) {
	python := drivers.Python(t, "confluent_kafka.schema_registry.avro", "confluent-kafka[avro]")
	evctl := evctltest.Path(t)
	// RESTARTED is the version that the oldest build writes after its last restart.
	for name, settings := range map[string][]string{
		"push registers":       {"EVCTL_PUSH=true", "RESTARTED=1", `SERIALIZER={"auto.register.schemas": false}`},
		"serializer registers": {"EVCTL_PUSH=false", "RESTARTED=1", `SERIALIZER={"auto.register.schemas": true}`},
		"latest version":       {"EVCTL_PUSH=true", "RESTARTED=4", `SERIALIZER={"auto.register.schemas": false, "use.latest.version": true}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			registry := servertest.Start(t, evctl, "--data", t.TempDir())
			play(t, "testdata/serializer/versions.txtar", append(settings, "REGISTRY="+registry, "PYTHON="+python, "EVCTL_BINARY="+evctl)...)
		})
	}
}

func TestSerializerRegistersALooserSchema(t *testing.T) {
	t.Parallel()
	python := drivers.Python(t, "confluent_kafka.schema_registry.avro, confluent_kafka.schema_registry.json_schema", "confluent-kafka[avro,json]")
	evctl := evctltest.Path(t)
	registry := servertest.Start(t, evctl, "--data", t.TempDir(), "--compatibility", "BACKWARD")
	play(t, "testdata/serializer/looser.txtar", "REGISTRY="+registry, "PYTHON="+python, "EVCTL_BINARY="+evctl)
}

// A deployment is a running testdata/serializer/producer.py.
type deployment struct {
	requests io.Writer
	answers  *bufio.Scanner
	stop     func() error
}

// deployments holds the running producers by the folder of their build.
type deployments map[string]deployment

func (d deployments) deploy(ts *testscript.TestScript, _ bool, args []string) {
	build, source := args[0], ts.Getenv("SOURCE")
	if previous, running := d[build]; running {
		ts.Check(previous.stop())
	}
	program := filepath.Join(source, "tests/journey/testdata/serializer/producer.py")
	cmd := exec.Command(ts.Getenv("PYTHON"), "-B", program, ts.Getenv("REGISTRY"), ts.Getenv("SERIALIZER"))
	cmd.Dir, cmd.Stderr = ts.MkAbs(build), os.Stderr
	cmd.Env = append(os.Environ(), "PYTHONPATH="+filepath.Join(source, "clients/python"), "EVCTL_BINARY="+ts.Getenv("EVCTL_BINARY"))
	requests, err := cmd.StdinPipe()
	ts.Check(err)
	answers, err := cmd.StdoutPipe()
	ts.Check(err)
	ts.Check(cmd.Start())
	stop := sync.OnceValue(func() error {
		requests.Close()
		return cmd.Wait()
	})
	ts.Defer(func() { _ = stop() }) // produce reports a producer that failed
	d[build] = deployment{requests: requests, answers: bufio.NewScanner(answers), stop: stop}
}

func (d deployments) produce(ts *testscript.TestScript, _ bool, args []string) {
	producer := d[args[0]]
	_, err := fmt.Fprintln(producer.requests)
	ts.Check(err)
	if !producer.answers.Scan() {
		ts.Fatalf("the producer ended: %v", producer.stop())
	}
	if got, want := producer.answers.Text(), "version "+args[1]+": valid; cut: refused"; got != want {
		ts.Fatalf("the producer reports %q, want %q", got, want)
	}
}
