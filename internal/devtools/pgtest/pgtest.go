// Package pgtest runs an installed PostgreSQL for tests and demos, on a loopback port
// and in a temporary folder. A test calls [Shared], or [New] if it needs settings or crashes the
// server, and then [Cluster.Database].
package pgtest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/devtools/loopback"
)

// A Server is a cluster that this process has started, and may crash.
type Server struct {
	Cluster

	bin, dir string
	release  func() // of the address
	settings []string
	owner    *syscall.SysProcAttr
	process  *exec.Cmd
	exited   chan struct{}
}

// New starts a server without fsync for the duration of a test, or skips the test if PostgreSQL
// is not installed. Settings have the form name=value.
func New(t testing.TB, settings ...string) *Server {
	t.Helper()
	s, err := Start(append([]string{"fsync=off"}, settings...)...)
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s
}

// Start creates a cluster and starts it. The error matches exec.ErrNotFound, and says what
// to install, if there is no PostgreSQL.
func Start(settings ...string) (*Server, error) {
	return startFrom(settings, "initdb", "-U", "test", "--auth=trust", "--no-sync", "--locale=C", "--encoding=UTF8")
}

// Standby starts a copy of the server, which follows it by asynchronous replication.
func (s *Server) Standby() (*Server, error) {
	return startFrom(s.settings, "pg_basebackup", "--dbname", s.URL("postgres"), "--write-recovery-conf", "--checkpoint=fast", "--no-sync")
}

// startFrom starts the cluster that a program creates.
func startFrom(settings []string, program string, args ...string) (_ *Server, err error) {
	s := &Server{settings: settings}
	initdb, err := exec.LookPath("initdb")
	if debian, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb"); len(debian) > 0 { // not in the path
		initdb, err = debian[len(debian)-1], nil
	}
	if err != nil {
		return nil, fmt.Errorf("PostgreSQL is not installed (apt-get install postgresql, or brew install postgresql): %w", err)
	}
	s.bin = filepath.Dir(initdb)
	if s.dir, err = os.MkdirTemp("", "evctl-postgres-"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			s.Close()
		}
	}()
	if s.owner, err = ownerOf(s.dir); err != nil {
		return nil, err
	}
	if out, err := s.command(program, args...).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", program, err, out)
	}
	if s.Addr, s.release, err = loopback.Reserve(); err != nil {
		return nil, err
	}
	return s, s.Restart()
}

func (s *Server) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(s.bin, program), append([]string{"-D", filepath.Join(s.dir, "data")}, args...)...)
	cmd.Dir, cmd.SysProcAttr = s.dir, s.owner
	return cmd
}

// Restart crashes the server if it runs, starts it at the same address, and waits until it
// accepts connections.
func (s *Server) Restart() error {
	s.Crash()
	host, port, _ := net.SplitHostPort(s.Addr)
	args := []string{"-h", host, "-p", port, "-k", ""}
	for _, setting := range s.settings {
		args = append(args, "-c", setting)
	}
	log, err := os.Create(filepath.Join(s.dir, "log"))
	if err != nil {
		return err
	}
	defer log.Close()
	process, exited := s.command("postgres", args...), make(chan struct{})
	process.Stdout, process.Stderr = log, log
	if err := process.Start(); err != nil {
		return err
	}
	s.process, s.exited = process, exited
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	go func() {
		process.Wait()
		cancel()
		close(exited)
	}()
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		if conn, err := pgx.Connect(ctx, s.URL("postgres")); err == nil {
			return conn.Close(ctx)
		}
	}
	said, _ := os.ReadFile(log.Name())
	return fmt.Errorf("postgres does not start:\n%s", said)
}

// Crash ends all processes of the server at once and without a checkpoint, so the next start
// recovers from the write-ahead log.
func (s *Server) Crash() { s.end(syscall.SIGQUIT) }

// Stop shuts the server down cleanly.
func (s *Server) Stop() { s.end(syscall.SIGINT) }

func (s *Server) end(signal os.Signal) {
	if s.process != nil {
		s.process.Process.Signal(signal)
		<-s.exited
		s.process = nil
	}
}

// Close stops the server and removes its files.
func (s *Server) Close() {
	s.Crash()
	os.RemoveAll(s.dir)
	if s.release != nil {
		s.release()
	}
}
