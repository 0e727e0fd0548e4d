// Package servertest runs evctl registry serve for a test.
package servertest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
	"time"
)

// Start runs the binary on a free loopback port until the test ends, and returns its URL.
func Start(t testing.TB, binary string, flags ...string) string {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	server := exec.Command(binary, append([]string{"registry", "serve", "--listen", "127.0.0.1:0"}, flags...)...)
	server.Stdout, server.Stderr = log, log
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan error, 1)
	go func() { exited <- server.Wait() }()
	t.Cleanup(func() {
		server.Process.Signal(syscall.SIGTERM)
		if err := <-exited; err != nil {
			t.Errorf("evctl registry serve: %v", err)
		}
	})
	address := regexp.MustCompile(`(http://127\.0\.0\.1:\d+)\D`)
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
		output, _ := os.ReadFile(log.Name())
		if match := address.FindSubmatch(output); match != nil {
			return string(match[1])
		}
		if len(exited) > 0 || time.Now().After(deadline) {
			t.Fatalf("evctl registry serve announced no address:\n%s", output)
		}
	}
}
