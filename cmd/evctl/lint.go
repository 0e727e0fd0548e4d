package main

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/memory"
)

type lintFlags struct {
	staged, changed, onlyNew    bool
	confidence, against, failOn string
	formats                     []string
}

func newLint(a *app) *cobra.Command {
	var f lintFlags
	c := &cobra.Command{
		Use:   "lint [PACKAGES]",
		Short: "Check code that writes state and publishes events",
		Long: `Check the Go modules of the repository for dual writes, publishes inside
transactions, calls without an idempotency key, and related mistakes. The
analysis follows calls through interfaces, closures and packages, and reports how
many calls it could not follow. It compiles nothing and downloads nothing.

Java and Kotlin are checked for dual writes in the class files of Maven and Gradle
builds (preview): compile first.

Python is checked for dual writes too (preview), which needs python3. In a
repository that also has Go or Java, set lint.python.enabled in evctl.yaml.`,
		Example: `  evctl lint                           # ./... of each module
  evctl lint ./internal/orders/...
  evctl lint --staged --changed        # in a hook: packages that the commit changes
  evctl lint --new                     # only findings that the change adds
  evctl lint --min-confidence high -f sarif=lint.sarif`,
		Args: takes(0, unlimited),
		RunE: func(cmd *cobra.Command, args []string) error { return a.lint(cmd.Context(), args, f) },
	}
	flags := c.Flags()
	flags.BoolVar(&f.staged, "staged", false, "check the files staged in git instead of the working tree")
	flags.BoolVar(&f.changed, "changed", false, "report only changed packages and the packages that import them")
	flags.BoolVar(&f.onlyNew, "new", false, "hide findings that also exist on the base branch")
	flags.StringVar(&f.against, "against", "", "with --new or --changed, compare with the merge base of HEAD and `REF` (default: the base branch)")
	flags.StringVar(&f.confidence, "min-confidence", "", "lowest `CONFIDENCE` to report: high, medium or low (default: lint.min-confidence in evctl.yaml, or medium)")
	formatFlag(c, &f.formats)
	flags.StringVar(&f.failOn, "fail-on", "", "lowest `SEVERITY` that fails the run: error, warning, info or never (default: fail-on in evctl.yaml, or error)")
	complete(c, "min-confidence", fixed("high", "medium", "low"))
	complete(c, "fail-on", fixed("error", "warning", "info", "never"))
	return c
}

func (a *app) lint(ctx context.Context, packages []string, f lintFlags) error {
	outputs, err := parseOutputs(f.formats)
	if err != nil {
		return err
	}
	conf, err := a.load()
	if err != nil && !errors.Is(err, config.ErrNothing) { // Go code needs no schemas
		return err
	}
	if err := setFailOn(conf, f.failOn); err != nil {
		return err
	}
	if f.confidence != "" {
		if err := among("min-confidence", f.confidence, []string{"high", "medium", "low"}); err != nil {
			return err
		}
		conf.Lint.MinConfidence = f.confidence
	}
	if len(packages) > 0 {
		conf.Lint.Packages = packages
	}
	memory.LimitForLint(conf.Root)
	start := time.Now()
	done := a.progress("analysing")
	r, err := ci.Lint(ctx, ci.Options{Config: conf, Against: f.against, Staged: f.staged, Changed: f.changed, New: f.onlyNew, Tool: tool()})
	done()
	if err != nil {
		return err
	}
	style := a.gateStyle(conf, f.staged, start)
	style.Brief = false // the only family's line counts the safe calls
	return a.conclude(&r, outputs, conf, style)
}
