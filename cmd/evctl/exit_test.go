package main

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/output"
)

type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, syscall.ENOSPC }

func TestExitCodes(t *testing.T) {
	running := t.Context()
	interrupted, cancel := context.WithCancel(running)
	cancel()
	expired, cancel := context.WithDeadline(running, time.Time{})
	defer cancel()
	for _, test := range []struct {
		name             string
		process, command context.Context
		err              error
		want             int
	}{
		{"findings", running, running, errFindings, 1},
		{"findings after an interrupt", interrupted, interrupted, errFindings, 130},
		{"an invalid schema after an interrupt", interrupted, interrupted, errInvalid, 130},
		{"a server that shut down", interrupted, interrupted, nil, 0},
		{"findings after a time-out", running, expired, errFindings, 3},
		{"a usage error after a time-out", running, expired, usage("", "not found"), 3},
		{"a time-out inside a usage error", running, running, &usageError{err: context.DeadlineExceeded}, 3},
		{"a failed write inside a usage error", running, running, &usageError{err: atomicfile.Failed("f", fs.ErrPermission)}, 3},
		{"a report on a full disk", running, running, &output.Error{Err: fmt.Errorf("write f: %w", syscall.ENOSPC)}, 3},
		{"a report in a missing directory", running, running, &output.Error{Err: fs.ErrNotExist}, 2},
	} {
		a := &app{stdout: io.Discard, stderr: io.Discard, started: true, ctx: test.command}
		if got := a.exit(test.process, test.err); got != test.want {
			t.Errorf("%s: exit code %d, want %d", test.name, got, test.want)
		}
	}
}

func TestLostOutputFails(t *testing.T) {
	var stderr strings.Builder
	if got := run(t.Context(), []string{"exit-codes"}, nil, fullDisk{}, &stderr); got != 3 || !strings.Contains(stderr.String(), syscall.ENOSPC.Error()) {
		t.Errorf("exit code %d, %q, want 3 and the cause", got, stderr.String())
	}
}

func TestStoppedCommandPrintsNoReport(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	targets, err := parseOutputs([]string{"json"})
	if err != nil {
		t.Fatal(err)
	}
	var stdout strings.Builder
	a := &app{stdout: &stdout, ctx: ctx}
	if err := a.print(&report.Report{}, targets, report.Style{}); err == nil || stdout.Len() > 0 {
		t.Errorf("got %v and %q, want an error and no report", err, stdout.String())
	}
}
