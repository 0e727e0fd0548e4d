package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"syscall"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/wrap"
	"github.com/evctl/evctl/internal/text/password"
)

// exitInterrupted is the one exit code that package ci does not know.
const exitInterrupted = 130

// These end a command whose report has said it all.
var (
	errFindings = errors.New("there are findings")
	errInvalid  = errors.New("a schema is invalid")
)

// A usageError is the caller's mistake, with the way out.
type usageError struct {
	err   error
	hints []string
}

func (e *usageError) Error() string   { return e.err.Error() }
func (e *usageError) Unwrap() error   { return e.err }
func (e *usageError) Hints() []string { return e.hints }

func usage(hint, format string, args ...any) error {
	return &usageError{err: fmt.Errorf(format, args...), hints: []string{hint}}
}

// exit prints an error with its hints and returns the code it stands for.
func (a *app) exit(ctx context.Context, err error) int {
	reported := errors.Is(err, errFindings) || errors.Is(err, errInvalid)
	switch {
	case err != nil && ctx.Err() != nil:
		fmt.Fprintln(a.stderr, "evctl: interrupted")
		return exitInterrupted
	case reported && a.stopped() != nil: // the findings may be an effect of stopping
		return a.timedOut(a.stopped())
	case err != nil && a.stopped() != nil, errors.Is(err, context.DeadlineExceeded):
		return a.timedOut(err)
	case (err == nil || reported) && writeError(a.stdout) != nil:
		a.complain(writeError(a.stdout))
		return ci.ExitNotRun
	case err == nil:
		return ci.ExitClean
	case errors.Is(err, errFindings):
		return ci.ExitFindings
	case errors.Is(err, errInvalid):
		return ci.ExitUsage
	}
	a.complain(err)
	if isWriteFailure(err) {
		return ci.ExitNotRun
	}
	var mistake *usageError
	var target *output.Error
	if !a.started || errors.As(err, &mistake) || errors.As(err, &target) {
		return ci.ExitUsage
	}
	code := ci.ExitCode(report.Report{}, err, config.FailOn{})
	if code == ci.ExitNotRun {
		a.warnNotAPass()
	}
	return code
}

const notAPass = "  the check did not run; this is not a pass"

func (a *app) warnNotAPass() {
	if !a.noCheck {
		fmt.Fprintln(a.stderr, notAPass)
	}
}

// isWriteFailure reports whether a file could not be written. A wrong path in
// --format is a usage error instead.
func isWriteFailure(err error) bool {
	_, failed := errors.AsType[*atomicfile.Error](err)
	return failed || slices.ContainsFunc([]error{syscall.ENOSPC, syscall.EDQUOT, syscall.EFBIG, syscall.EIO, syscall.EROFS},
		func(cause error) bool { return errors.Is(err, cause) })
}

// A checkedWriter remembers its first error, so that a command whose output was
// lost does not succeed.
type checkedWriter struct {
	io.Writer
	err error
}

func (w *checkedWriter) Write(p []byte) (int, error) {
	n, err := w.Writer.Write(p)
	if err != nil && w.err == nil {
		w.err = err
	}
	return n, err
}

func writeError(w io.Writer) error {
	if checked, ok := wrap.Raw(w).(*checkedWriter); ok {
		return checked.err
	}
	return nil
}

// complain prints an error, a line for each of those joined, and the way out.
func (a *app) complain(err error) {
	text := err.Error()
	var hints []string
	var hinted interface{ Hints() []string }
	if errors.As(err, &hinted) && (a.offline || !sources.HasOfflineHint(err)) {
		hints = hinted.Hints()
	}
	var lacking *git.Error
	if errors.As(err, &lacking) && lacking.Hint != "" {
		text = strings.Replace(text, lacking.Error(), lacking.Message, 1)
		hints = append(hints, lacking.Hint)
	}
	for line := range strings.SplitSeq(password.Hide(text, a.inputs), "\n") {
		fmt.Fprintln(a.stderr, "evctl:", escape.Lines(line))
	}
	for _, hint := range slices.DeleteFunc(slices.Clone(hints), func(h string) bool { return h == "" }) {
		fmt.Fprintln(a.stderr, "  hint:", escape.Lines(password.Hide(hint, a.inputs)))
	}
}
