// Package clients tests the packages for Python, Node.js and Java in the folder clients,
// and the HTTP protocol of evctl serve.
package clients

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/evctl/evctl/tests/support/evctltest"
)

var evctl string

func TestMain(m *testing.M) {
	evctltest.Use(func(path string) {
		evctl = path
		m.Run()
	})
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// folder writes the files to a folder whose path is short enough for a Unix socket.
func folder(t testing.TB, files map[string]string) string {
	dir, err := os.MkdirTemp("", "evctl-clients-")
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	for name, text := range files {
		file := filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(file), 0o755))
		must(t, os.WriteFile(file, []byte(text), 0o644))
	}
	return dir
}

// startServer runs a server command of evctl until stop is called, or the test ends.
func startServer(t testing.TB, dir string, args ...string) (address string, stop func()) {
	t.Helper()
	server := exec.Command(evctl, args...)
	server.Dir = dir
	stderr, err := server.StderrPipe()
	must(t, err)
	must(t, server.Start())
	stop = sync.OnceFunc(func() {
		server.Process.Signal(syscall.SIGTERM)
		if err := server.Wait(); err != nil {
			t.Errorf("evctl %v: %v", args, err)
		}
	})
	t.Cleanup(stop)
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		if address, ready := strings.CutPrefix(lines.Text(), "serving at "); ready {
			go io.Copy(io.Discard, stderr)
			return address, stop
		}
		t.Log(lines.Text())
	}
	t.Fatalf("evctl %v did not start", args)
	return "", nil
}
