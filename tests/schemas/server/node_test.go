package server

import (
	"bytes"
	"os/exec"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/loopback"
)

// patience bounds every wait. No test passes or fails by a shorter time.
const patience = time.Minute

// A node is a server process that can be killed and started again, each time on a new port.
type node struct {
	t       testing.TB
	command func() *exec.Cmd
	process *exec.Cmd
	exited  chan struct{}

	mu        sync.Mutex
	output    bytes.Buffer
	announced chan struct{}
	url       string // empty while the process is down
}

// serveCommand reserves an address for each start, since clients may still call a killed server.
func serveCommand(t testing.TB, flags ...string) func() *exec.Cmd {
	return func() *exec.Cmd {
		return exec.Command(binary, append([]string{"registry", "serve", "--listen", loopback.Addr(t), "--rate-limit", "10000000"}, flags...)...)
	}
}

func serve(t testing.TB, flags ...string) *node {
	n := launch(t, serveCommand(t, flags...))
	n.awaitAddress()
	return n
}

// launch starts a process for the duration of the test, and does not wait for it to listen.
func launch(t testing.TB, command func() *exec.Cmd) *node {
	n := &node{t: t, command: command}
	n.spawn()
	t.Cleanup(func() {
		n.kill()
		if t.Failed() {
			t.Logf("%s printed:\n%s", n.process, n.printed())
		}
	})
	return n
}

func (n *node) spawn() {
	process, exited := n.command(), make(chan struct{})
	process.Stdout, process.Stderr = n, n
	n.output.Reset()
	n.announced = make(chan struct{})
	if err := process.Start(); err != nil {
		n.t.Fatal(err)
	}
	n.process, n.exited = process, exited
	go func() {
		process.Wait()
		close(exited)
	}()
}

// Write keeps the start of the process's output, and finds the announced address in it.
func (n *node) Write(p []byte) (int, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.output.Len() > 4<<10 {
		return len(p), nil
	}
	n.output.Write(p)
	select {
	case <-n.announced:
	default:
		if match := regexp.MustCompile(`(http://127\.0\.0\.1:\d+)\D`).FindSubmatch(n.output.Bytes()); match != nil {
			n.url = string(match[1])
			close(n.announced)
		}
	}
	return len(p), nil
}

func (n *node) printed() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.output.String()
}

func (n *node) address() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.url
}

func (n *node) setAddress(url string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.url = url
}

func (n *node) awaitAddress() {
	select {
	case <-n.announced:
	case <-n.exited:
		n.t.Fatalf("the server ended with %v", n.process.ProcessState)
	case <-time.After(patience):
		n.t.Fatal("the server announced no address")
	}
}

// kill is kill -9.
func (n *node) kill() {
	n.process.Process.Kill()
	n.setAddress("")
	<-n.exited
}

func (n *node) restart() {
	n.kill()
	n.spawn()
	n.awaitAddress()
}

func eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !holds(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited in vain until %s", what)
		}
	}
}

// together calls f(0) to f(n-1) at the same moment, and waits for all.
func together(n int, f func(i int)) {
	var group sync.WaitGroup
	start := make(chan struct{})
	for i := range n {
		group.Go(func() {
			<-start
			f(i)
		})
	}
	close(start)
	group.Wait()
}
