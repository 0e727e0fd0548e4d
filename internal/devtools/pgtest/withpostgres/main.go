// Command withpostgres runs a command beside one temporary PostgreSQL, which the command's tests
// reach through pgtest.Shared:
//
//	withpostgres COMMAND [ARGUMENT…]
//
// If PostgreSQL is not installed, the command runs without it, and those tests skip.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"github.com/evctl/evctl/internal/devtools/pgtest"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "withpostgres:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) == 0 {
		return errors.New("name the command to run")
	}
	// A signal ends the command, so that the server is still stopped and its files removed.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }

	// One test may hold 100 connections, and packages run at the same time.
	server, err := pgtest.Start("fsync=off", "max_connections=1000")
	if err == nil {
		defer server.Close()
		cmd.Env = append(os.Environ(), pgtest.SharedEnv+"="+server.Addr)
	} else if !errors.Is(err, exec.ErrNotFound) {
		return err
	}
	return cmd.Run()
}
