package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/app/memory"
	"github.com/evctl/evctl/internal/app/rfc"
)

type rfcFlags struct {
	formats         []string
	missing, strict bool
	failOn          string
}

func newRFC(a *app) *cobra.Command {
	var f rfcFlags
	c := &cobra.Command{
		Use:   "rfc [SERVICE]…",
		Short: "Check services against the idempotency and retry standard",
		Long: `Check services against the idempotency and retry standard, and print
its seven requirements, the failures and the next step. -v prints every verdict.
By default, every service with a contract.yaml in the repository is checked.`,
		Example: `  evctl rfc                        # all services
  evctl rfc orders -v              # every clause and operation
  evctl rfc orders -q              # only what needs attention
  evctl rfc --explain-missing      # list the inputs of clauses with no evidence yet
  evctl rfc --strict -f junit=rfc.xml -f html=rfc.html`,
		Args: takes(0, unlimited),
		RunE: func(cmd *cobra.Command, args []string) error { return a.rfc(cmd.Context(), args, f) },
	}
	flags := c.Flags()
	formatFlagOf(c, &f.formats, formats.RFC().Names())
	flags.BoolVar(&f.missing, "explain-missing", false, "list the inputs to add for clauses that could not be checked")
	flags.BoolVar(&f.strict, "strict", false, "treat warnings of \"no evidence yet\" as errors")
	flags.StringVar(&f.failOn, "fail-on", "", "lowest `SEVERITY` that fails the run: error, warning, info or never (default: fail-on in evctl.yaml, or error)")
	complete(c, "fail-on", fixed("error", "warning", "info", "never"))
	return c
}

func (a *app) rfc(ctx context.Context, services []string, f rfcFlags) error {
	targets, err := formats.RFC().Parse(f.formats)
	if err != nil {
		return err
	}
	conf, err := a.load()
	if err != nil {
		return err
	}
	if err := setFailOn(conf, f.failOn); err != nil {
		return err
	}
	memory.LimitForAnalysis()
	done := a.progress("judging")
	checked, err := ci.Services(ctx, ci.Options{Config: conf, Services: services, Strict: f.strict, Cache: cache(), Build: build()})
	done()
	if err != nil {
		return err
	}
	if checked.Seen == 0 {
		return noContracts(conf)
	}
	result := rfc.Result(tool(), checked)
	result.ExplainMissing = f.missing
	style := a.style()
	style.Rules = ci.Rules()
	a.locate(&style, conf, false)
	if err := formats.RFC().Write(a.stdout, a.dir, targets, result, style); err != nil {
		return err
	}
	if ci.ExitCode(result.Findings, nil, conf.FailOn) != ci.ExitClean {
		if !style.Quiet {
			fmt.Fprintln(a.stderr, "hint: for an exception, run the command that evctl check --all -v prints")
		}
		return errFindings
	}
	return nil
}
