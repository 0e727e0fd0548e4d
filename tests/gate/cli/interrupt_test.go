package cli

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
)

// An interrupt ends a command that waits for input, with its own exit code.
func TestInterrupt(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no interrupt that one process sends another")
	}
	cmd := exec.Command(filepath.Join(bin, "evctl"), "compat", "--batch", "-")
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	defer stdin.Close()
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	// its answer to a line shows that it has started
	if _, err := stdin.Write([]byte("x\n")); err != nil {
		t.Fatal(err)
	}
	if _, err := stdout.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	timer := time.AfterFunc(30*time.Second, func() { _ = cmd.Process.Kill() })
	defer timer.Stop()
	var exit *exec.ExitError
	if err := cmd.Wait(); !errors.As(err, &exit) || exit.ExitCode() != 130 {
		t.Errorf("%v, want exit status 130", err)
	}
}

// timeout(1) sends its signal twice. The second one must not cut off the report.
func TestRepeatedInterrupt(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no interrupt that one process sends another")
	}
	for range 20 {
		if report, apart := interruptTwice(t); apart < 500*time.Millisecond { // else the machine was too busy
			if !strings.Contains(report, "envelope/run-incomplete") || !strings.HasSuffix(report, "}\n") {
				t.Errorf("the report ends with %q", report[max(0, len(report)-200):])
			}
			return
		}
	}
	t.Error("no two interrupts were sent within half a second")
}

// interruptTwice sends the second interrupt while validate writes a report that is larger than a pipe's buffer.
func interruptTwice(t *testing.T) (report string, apart time.Duration) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), filepath.Join(bin, "evctl"), "validate", "--format", "json", "-")
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "GOMAXPROCS=2") // few workers have few buffers
	stdin, err := cmd.StdinPipe()
	must(err)
	stdout, err := cmd.StdoutPipe()
	must(err)
	must(cmd.Start())
	defer func() { _ = cmd.Wait() }()
	// The filler exceeds all buffers, so the write returns after the events were checked.
	const invalid = `{"event_id":1,"event_type":1,"payload":1}` + "\n"
	filler := "{" + strings.Repeat(" ", 1<<16) + "}\n"
	_, err = io.WriteString(stdin, strings.Repeat(invalid, 60)+strings.Repeat(filler, 128))
	must(err)
	start := time.Now()
	must(cmd.Process.Signal(os.Interrupt))
	_, err = stdout.Read(make([]byte, 1))
	must(err)
	must(cmd.Process.Signal(os.Interrupt))
	apart = time.Since(start)
	rest, err := io.ReadAll(stdout)
	must(err)
	return string(rest), apart
}
