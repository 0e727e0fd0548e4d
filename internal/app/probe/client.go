package probe

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/rfc/certify"
)

// URLEnv gives a client's command the URL to call.
const URLEnv = "EVCTL_PROBE_URL"

// A ClientRequest holds the arguments of evctl probe client.
type ClientRequest struct {
	Listen  string
	Command []string // runs the client; without it, the user does
	Dir     string
	Idle    time.Duration // the silence that ends a run without a command
}

// CertifyClient serves a client until it is done, and judges it. Progress and the command's
// output go to notes. An error means that the run could not start.
func CertifyClient(ctx context.Context, r ClientRequest, notes io.Writer) (certify.Report, error) {
	if r.Idle <= 0 {
		return certify.Report{}, fmt.Errorf("--idle must be positive, got %s", r.Idle)
	}
	listener, err := net.Listen("tcp", loopbackByDefault(r.Listen))
	if err != nil {
		return certify.Report{}, fmt.Errorf("--listen: %w", err)
	}
	logger := log.New(notes, "", 0) // the handlers and the command's output share it
	note := func(line string) { logger.Println(escape.Lines(line)) }
	judge := certify.NewServer(note)
	server := &http.Server{Handler: judge, ReadTimeout: 30 * time.Second, MaxHeaderBytes: 32 << 10, ErrorLog: log.New(io.Discard, "", 0)}
	go server.Serve(listener) // returns when the server is closed
	defer server.Close()

	url := "http://" + listener.Addr().String()
	note("listening on " + url)
	if len(r.Command) == 0 {
		note(fmt.Sprintf("send %d POST requests with different bodies through one client, and go on after failures", certify.Operations))
		note(fmt.Sprintf("the run ends %s after the last request", r.Idle))
		awaitSilence(ctx, judge, r.Idle)
	} else if err := r.runCommand(ctx, judge, url, note); err != nil {
		return certify.Report{}, err
	}
	if ctx.Err() != nil {
		judge.Doubt("the run was stopped before the client was done")
	}
	return judge.Finish(), nil
}

// loopbackByDefault completes an address that has only a port.
func loopbackByDefault(address string) string {
	port := strings.TrimPrefix(address, ":")
	if strings.Contains(port, ":") {
		return address
	}
	return "127.0.0.1:" + port
}

// awaitSilence counts the silence from the first request on. Until then, only the context limits the wait.
func awaitSilence(ctx context.Context, judge *certify.Server, idle time.Duration) {
	var silence <-chan time.Time
	for {
		select {
		case <-judge.Arrived():
			silence = time.After(idle)
		case <-silence:
			return
		case <-judge.Full():
			return
		case <-ctx.Done():
			return
		}
	}
}

// runCommand runs the client until it ends, or has sent too many requests. Its exit code
// decides nothing, because some of its operations are meant to fail.
func (r ClientRequest) runCommand(ctx context.Context, judge *certify.Server, url string, note func(string)) error {
	ctx, kill := context.WithCancel(ctx)
	defer kill()
	printed, sink := io.Pipe()
	cmd := exec.CommandContext(ctx, r.Command[0], r.Command[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = r.Dir, sink, sink
	cmd.Env = append(cmd.Environ(), URLEnv+"="+url)
	cmd.WaitDelay = 500 * time.Millisecond // a process that the command leaves behind keeps the pipe open
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start the client: %w", err)
	}
	var relay sync.WaitGroup
	relay.Go(func() { relayLines(printed, note) })
	go func() {
		select {
		case <-judge.Full():
			kill()
		case <-ctx.Done():
		}
	}()
	err := cmd.Wait()
	sink.Close()
	relay.Wait()
	if errors.Is(err, exec.ErrWaitDelay) {
		judge.Doubt("the command ended before a process that it had started; let it wait for the client")
	} else if err != nil {
		note("the client ended with " + err.Error())
	}
	return nil
}

// relayLines splits a line that is longer than its buffer.
func relayLines(r io.Reader, note func(string)) {
	lines := bufio.NewReader(r)
	for {
		line, _, err := lines.ReadLine()
		if err != nil {
			return
		}
		note("client: " + string(line))
	}
}
