package live

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/sleep"
)

// A Process is a program that listens at a fixed address, and can be killed and started again.
type Process struct {
	Name string
	Addr string // host:port

	args, env []string
	dir, log  string
	cmd       *exec.Cmd
	exited    chan struct{}
}

// Start starts the process and waits until it accepts connections.
func (p *Process) Start(ctx context.Context) error {
	log, err := os.OpenFile(p.log, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd, exited := exec.Command(p.args[0], p.args[1:]...), make(chan struct{})
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = p.dir, p.env, log, log
	if err := cmd.Start(); err != nil {
		return err
	}
	p.cmd, p.exited = cmd, exited
	go func() {
		cmd.Wait()
		close(exited)
	}()
	return poll(ctx, p.Name+" to listen", time.Minute, func() (bool, error) {
		conn, err := net.Dial("tcp", p.Addr)
		if err != nil {
			return false, p.failure()
		}
		return true, conn.Close()
	})
}

// Kill sends SIGKILL and waits for the end of the process.
func (p *Process) Kill() {
	if p.cmd != nil {
		p.cmd.Process.Kill()
		<-p.exited
		p.cmd, p.exited = nil, nil
	}
}

// failure returns an error, with the end of the log, if the process has ended without Kill.
func (p *Process) failure() error {
	select {
	case <-p.exited:
		log, _ := os.ReadFile(p.log)
		lines := strings.SplitAfter(string(log), "\n")
		return fmt.Errorf("%s ended by itself (%v):\n%s", p.Name, p.cmd.ProcessState, strings.Join(lines[max(0, len(lines)-20):], ""))
	default:
		return nil
	}
}

// reserveAddrs returns n loopback addresses, which are the system's until it is closed.
func (s *System) reserveAddrs(n int) ([]string, error) {
	var addrs []string
	for range n {
		addr, release, err := loopback.Reserve()
		if err != nil {
			return nil, err
		}
		addrs, s.closers = append(addrs, addr), append(s.closers, release)
	}
	return addrs, nil
}

// poll calls done until it returns true or an error.
func poll(ctx context.Context, what string, limit time.Duration, done func() (bool, error)) error {
	for end := time.Now().Add(limit); time.Now().Before(end); sleep.For(ctx, 50*time.Millisecond) {
		if ok, err := done(); ok || err != nil {
			return err
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return fmt.Errorf("waited %v for %s", limit, what)
}
