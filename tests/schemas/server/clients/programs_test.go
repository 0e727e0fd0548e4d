//go:build clients

package clients

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestConfluentGo(t *testing.T) {
	program := filepath.Join(t.TempDir(), "client")
	build := exec.Command("go", "build", "-C", "testdata/go", "-o", program, ".")
	build.Env = append(os.Environ(), "CGO_ENABLED=1") // its registry client imports librdkafka
	run(t, build)
	runClient(t, program)
}

// EVCTL_TEST_PYTHON names a Python that has confluent-kafka. Without it, pip installs one.
func TestConfluentPython(t *testing.T) {
	venv := t.TempDir()
	python := cmp.Or(os.Getenv("EVCTL_TEST_PYTHON"), filepath.Join(venv, "bin", "python"))
	if os.Getenv("EVCTL_TEST_PYTHON") == "" {
		run(t, exec.Command("python3", "-m", "venv", venv))
		run(t, exec.Command(python, "-m", "pip", "install", "-q", "confluent-kafka[avro,json,protobuf,schemaregistry]==2.16.2"))
	}
	runClient(t, python, "testdata/python/client.py")
}

func TestNode(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/node")); err != nil {
		t.Fatal(err)
	}
	run(t, exec.Command("npm", "install", "--prefix", dir, "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline"))
	for _, name := range []string{"confluent", "kafkajs"} {
		t.Run(name, func(t *testing.T) { runClient(t, "node", filepath.Join(dir, name+".cjs")) })
	}
}

func run(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}

// runClient runs a program that takes a URL and prints a line "ok …" or "FAIL …" for each call.
func runClient(t *testing.T, program string, args ...string) {
	onBothStores(t, func(t *testing.T, url string) {
		out := "\n" + run(t, exec.Command(program, append(args[:len(args):len(args)], url)...))
		passed, failed := strings.Count(out, "\nok "), strings.Count(out, "\nFAIL ")
		if passed == 0 || failed > 0 {
			t.Error(out)
		}
		t.Logf("%d of %d calls passed", passed, passed+failed)
	})
}
