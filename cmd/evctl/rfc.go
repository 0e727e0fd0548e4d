package main

import (
	"context"
	"time"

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
		Short: "The standard, clause by clause, for the services of this repository",
		Long: `Judge services by the idempotency and retry RFC and print every clause of it with
what each verdict rests on. A clause that no rule looks at says so. Services are
those whose contract.yaml is in the repository.`,
		Example: `  evctl rfc                        # all services, all clauses
  evctl rfc orders -q              # only what needs attention
  evctl rfc --explain-missing      # what to add where nothing could be judged
  evctl rfc --strict -f junit=rfc.xml -f html=rfc.html`,
		Args: takes(0, unlimited),
		RunE: func(cmd *cobra.Command, args []string) error { return a.rfc(cmd.Context(), args, f) },
	}
	flags := c.Flags()
	formatFlagOf(c, &f.formats, formats.RFC().Names())
	flags.BoolVar(&f.missing, "explain-missing", false, "say what to add where a verdict could not be reached")
	flags.BoolVar(&f.strict, "strict", false, "what cannot be judged is an error")
	flags.StringVar(&f.failOn, "fail-on", "", "least `SEVERITY` that fails: error, warning, info or never (default: as configured, error)")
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
	checked, err := ci.Conformance(ctx, conf, services, f.strict, time.Now())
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
		return errFindings
	}
	return nil
}
