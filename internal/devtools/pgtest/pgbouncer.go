package pgtest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/devtools/loopback"
)

// A PgBouncer pools the connections to all databases of a cluster, in transaction mode. It takes
// its server connections in turns, so a client that relies on session state soon fails.
type PgBouncer struct {
	server, addr, dir string
	release           func() // of the address
	process           *exec.Cmd
}

// It reconnects at once after a crash of the server, not after 15 s.
const pgBouncerConfig = `[databases]
* = host=%s port=%s user=test
[pgbouncer]
listen_addr = %s
listen_port = %s
unix_socket_dir =
auth_type = any
pool_mode = transaction
server_round_robin = 1
server_login_retry = 0.1
`

// PgBouncer starts one for the duration of a test, or skips the test if it is not installed.
func (c *Cluster) PgBouncer(t testing.TB) *PgBouncer {
	t.Helper()
	b, err := c.StartPgBouncer()
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Close)
	return b
}

// StartPgBouncer waits until it accepts connections. The error matches exec.ErrNotFound, and says
// what to install, if there is no PgBouncer.
func (c *Cluster) StartPgBouncer() (_ *PgBouncer, err error) {
	program, err := exec.LookPath("pgbouncer")
	if debian, missing := exec.LookPath("/usr/sbin/pgbouncer"); missing == nil { // not in a user's path
		program, err = debian, nil
	}
	if err != nil {
		return nil, fmt.Errorf("PgBouncer is not installed (apt-get install pgbouncer, or brew install pgbouncer): %w", err)
	}
	b := &PgBouncer{server: c.Addr}
	if b.addr, b.release, err = loopback.Reserve(); err != nil {
		return nil, err
	}
	if err := b.start(program); err != nil {
		b.Close()
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		if conn, err := pgx.Connect(ctx, b.URL(c.URL("postgres"))); err == nil {
			return b, conn.Close(ctx)
		}
	}
	defer b.Close()
	return nil, fmt.Errorf("pgbouncer does not start:\n%s", b.log())
}

func (b *PgBouncer) start(program string) (err error) {
	if b.dir, err = os.MkdirTemp("", "evctl-pgbouncer-"); err != nil {
		return err
	}
	serverHost, serverPort, _ := net.SplitHostPort(b.server)
	host, port, _ := net.SplitHostPort(b.addr)
	config := filepath.Join(b.dir, "pgbouncer.ini")
	if err := os.WriteFile(config, fmt.Appendf(nil, pgBouncerConfig, serverHost, serverPort, host, port), 0o644); err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(b.dir, "log"))
	if err != nil {
		return err
	}
	defer log.Close()
	process := exec.Command(program, config)
	process.Dir, process.Stderr = b.dir, log
	if process.SysProcAttr, err = ownerOf(b.dir); err != nil {
		return err
	}
	if err := process.Start(); err != nil {
		return err
	}
	b.process = process
	return nil
}

// URL turns the URL of a database of the cluster into that of its pool.
func (b *PgBouncer) URL(direct string) string { return strings.Replace(direct, b.server, b.addr, 1) }

// Warnings returns the lines of the log with the level WARNING or a higher one.
func (b *PgBouncer) Warnings() (lines []string) {
	for line := range strings.Lines(b.log()) {
		_, entry, _ := strings.Cut(line, "] ") // after the time and the process id
		if level, _, _ := strings.Cut(entry, " "); level != "LOG" {
			lines = append(lines, line)
		}
	}
	return lines
}

func (b *PgBouncer) log() string {
	text, err := os.ReadFile(filepath.Join(b.dir, "log"))
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// Close stops PgBouncer and removes its files.
func (b *PgBouncer) Close() {
	if b.process != nil {
		b.process.Process.Kill()
		b.process.Wait()
	}
	os.RemoveAll(b.dir)
	b.release()
}
