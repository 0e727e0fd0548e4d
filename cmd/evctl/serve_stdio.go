package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/memory"
	"github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/internal/text/password"
)

func (a *app) serveStdio(ctx context.Context, conf *config.Config, s validate.Service) error {
	// A terminal or a supervisor signals the whole group, while the producer still flushes.
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGPIPE}
	signal.Ignore(signals...)
	signal.Notify(make(chan os.Signal, 1), signals...) // Windows ends a process that only ignores them
	memory.TuneForChild()
	a.noCheck = true
	return validate.ServePipe(ctx, conf, s, a.stdin, a.data())
}

// tellParent sends the failure of evctl serve --stdio as a frame. It looks at the arguments,
// since the failure may be that they cannot be parsed.
func (a *app) tellParent(args []string, err error) {
	if err == nil || !slices.Contains(args, "serve") || !slices.Contains(args, "--stdio") {
		return
	}
	parts := []string{err.Error()}
	var hinted interface{ Hints() []string }
	if errors.As(err, &hinted) {
		parts = append(parts, hinted.Hints()...)
	}
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	validate.RefusePipe(a.data(), password.Hide(strings.Join(parts, "; hint: "), a.inputs))
}
