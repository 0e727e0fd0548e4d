// Command evctl governs event contracts: it tells whether a change to a schema,
// an event or the code that publishes it hurts someone.
//
// `evctl check` is the gate in a pull request and in a hook; `evctl help` lists
// the rest. The command parses flags, wires streams and chooses exit codes; what
// it prints comes from package ci and the packages below it.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/internal/app/memory"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/wrap"
	"github.com/evctl/evctl/lint/unit"
)

// grace is how long an interrupted command may take to end by itself. One that
// waits for its standard input never does.
const grace = time.Second

type extraGraceKey struct{}

// extendGrace gives a command the time to complete its requests or its report after an interrupt.
func extendGrace(ctx context.Context, by time.Duration) {
	if extra, ok := ctx.Value(extraGraceKey{}).(*atomic.Int64); ok {
		extra.Store(int64(by))
	}
}

func main() {
	memory.TuneForShortRun()
	var extra atomic.Int64
	ctx, stop := signal.NotifyContext(context.WithValue(context.Background(), extraGraceKey{}, &extra), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, func() {
		time.Sleep(grace) // timeout(1) sends one signal twice: to the process, and to its group
		stop()            // a further interrupt kills
		time.Sleep(time.Duration(extra.Load()))
		os.Exit(exitInterrupted)
	})
	os.Exit(run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// run executes one command line and returns its exit code. A defect of ours
// means that nothing was judged; Go's own exit code for it would blame the caller.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) (code int) {
	text := &wrap.Writer{To: &checkedWriter{Writer: stdout}, Width: terminalWidth(stdout)}
	defer text.Flush()
	notes := &wrap.Writer{To: stderr, Width: terminalWidth(stderr), Prompts: true}
	a := &app{stdin: stdin, stdout: text, stderr: notes, release: func() {}, inputs: append(os.Environ(), args...)}
	defer func() {
		a.release()
		if defect := recover(); defect != nil {
			fmt.Fprintf(stderr, "evctl: internal error: %s\n%s", escape.Lines(fmt.Sprint(defect)), debug.Stack())
			code = ci.ExitNotRun
		}
	}()
	if unit.Asked(args) {
		return unit.Main(args, stdout, stderr)
	}
	root := newRoot(a)
	root.SetArgs(args)
	err := root.ExecuteContext(ctx)
	a.tellParent(args, err)
	return a.exit(ctx, err)
}
