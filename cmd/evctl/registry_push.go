package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/publish"
	"github.com/evctl/evctl/internal/app/sources"
)

func newRegistryPush(a *app) *cobra.Command {
	var dryRun bool
	c := &cobra.Command{
		Use:   "push",
		Short: "Register the default branch's schemas in the remote registry",
		Long: `Register the versions that the default branch holds and the remote registry lacks,
references first. Every subject is checked first, as by evctl check --all, and
nothing is registered if that fails. A push may be repeated, or run beside
another; one that stops halfway is finished by the next. If evctl.yaml has
published.tags, HEAD must be one of those tags instead.

The registry knows nothing of evctl accept. If it refuses an accepted break, push
registers the other subjects, and prints the commands for an administrator.

The exit code is 1 if the check fails or the registry refuses a schema.`,
		Example: "  evctl registry push --dry-run\n  evctl registry push",
		Args:    takes(0, 0),
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.registryPush(cmd.Context(), dryRun) },
	}
	c.Flags().BoolVar(&dryRun, "dry-run", false, "check, and list what would be registered; works on any branch")
	return c
}

func (a *app) registryPush(ctx context.Context, dryRun bool) error {
	conf, err := a.load()
	if err != nil {
		return err
	}
	if err := publish.Ready(ctx, conf, dryRun); err != nil {
		return err
	}
	if err := a.pushGate(ctx, conf); err != nil {
		return err
	}
	err = a.withStatus(func(out io.Writer, progress publish.Progress) error {
		return publish.Push(ctx, conf, dryRun, out, progress)
	})
	if errors.Is(err, publish.ErrRefused) {
		a.complain(err)
		return errFindings
	}
	return err
}

// pushGate checks every subject, and prints the report only if it fails.
func (a *app) pushGate(ctx context.Context, conf *config.Config) error {
	start, done := time.Now(), a.progress("checking")
	r, err := ci.Run(ctx, ci.Options{Config: conf, All: true, Only: publish.GateFamilies(), Tool: tool(), Cache: cache(), Build: build()})
	done()
	r.Findings = slices.DeleteFunc(r.Findings, func(f evctl.Finding) bool { return f.Key == sources.NoSubjectKnown })
	if err != nil || ci.ExitCode(r, nil, conf.FailOn) == ci.ExitClean {
		return err
	}
	outputs, err := parseOutputs(nil)
	if err != nil {
		return err
	}
	defer fmt.Fprintln(a.stderr, "evctl: the check failed; nothing was registered")
	return a.conclude(&r, outputs, conf, false, start)
}
