package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/evctl/evctl/ci"
)

// timeoutGrace is how long a command may outlast --timeout. One that waits for
// a lock or for its standard input does not end by itself.
const timeoutGrace = 5 * time.Second

// withTimeout applies --timeout to a context and, after timeoutGrace, to the process.
func (a *app) withTimeout(ctx context.Context) context.Context {
	ctx, cancel := context.WithTimeout(ctx, a.timeout)
	watchdog := time.AfterFunc(max(a.timeout, a.timeout+timeoutGrace), func() { os.Exit(a.timedOut(ctx.Err())) }) // the sum may overflow
	a.release = func() {
		watchdog.Stop()
		cancel()
	}
	return ctx
}

// stopped returns an error once the command is interrupted or has timed out.
func (a *app) stopped() error {
	if a.ctx == nil {
		return nil
	}
	return a.ctx.Err()
}

// timedOut reports a time-out and returns its exit code.
func (a *app) timedOut(err error) int {
	a.complain(fmt.Errorf("timed out after %s: %w", a.timeout, err))
	a.warnNotAPass()
	return ci.ExitNotRun
}
