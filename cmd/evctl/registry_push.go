package main

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/publish"
	"github.com/evctl/evctl/internal/app/sources"
)

func newRegistryPush(a *app) *cobra.Command {
	var dryRun bool
	c := &cobra.Command{
		Use:   "push",
		Short: "Register the default branch's schemas in the remote registry",
		Long: `Register the versions that the default branch holds and the remote registry lacks,
references first. Every subject is checked first, as by evctl check --all. A subject
that fails, or that the registry refuses, holds back only those that refer to it.
What the registry has already is not gated. A push may be repeated, or run beside
another; one that stops halfway is finished by the next. If evctl.yaml has
published.tags, HEAD must be one of those tags instead.

The registry knows nothing of evctl accept. If it refuses an accepted break, push
registers the other subjects, and prints the commands for an administrator.

The exit code is 1 if the check fails, the registry refuses a schema, or the latest
version of a subject cannot become the registry's latest, as after a rollback.`,
		Example: "  evctl registry push --dry-run\n  evctl registry push\n  evctl registry push --registry https://staging.example.com",
		Args:    takes(0, 0),
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.registryPush(cmd.Context(), dryRun) },
	}
	c.Flags().BoolVar(&dryRun, "dry-run", false, "check, and list what would be registered; works on any branch")
	a.registryFlag(c)
	return c
}

func (a *app) registryPush(ctx context.Context, dryRun bool) error {
	conf, err := a.loadWithRegistry()
	if err != nil {
		return err
	}
	if err := publish.Ready(ctx, conf, dryRun); err != nil {
		return err
	}
	start, done := time.Now(), a.progress("checking")
	r, err := ci.Run(ctx, ci.Options{Config: conf, All: true, Only: publish.GateFamilies(), Tool: tool(), Cache: cache(), Build: build()})
	if done(); err != nil {
		return err
	}
	r.Findings = slices.DeleteFunc(r.Findings, func(f evctl.Finding) bool { return f.Key == sources.NoSubjectKnown })
	failing := slices.DeleteFunc(slices.Clone(r.Findings), func(f evctl.Finding) bool {
		return ci.ExitCode(report.Report{FailOn: r.FailOn, Findings: []evctl.Finding{f}}, nil, conf.FailOn) == ci.ExitClean
	})
	a.noCheck = true // the check has run
	var result publish.Result
	err = a.withStatus(func(out io.Writer, progress publish.Progress) (err error) {
		result, err = publish.Push(ctx, conf, r.Findings, failing, dryRun, out, progress)
		return err
	})
	for _, refusal := range result.Refusals {
		a.complain(refusal)
	}
	switch {
	case err != nil:
		return err
	case result.Gated:
		outputs, err := parseOutputs(nil)
		if err != nil {
			return err
		}
		return a.conclude(&r, outputs, conf, a.gateStyle(conf, false, start))
	case len(result.Refusals) > 0:
		return errFindings
	}
	return nil
}
