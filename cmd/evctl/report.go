package main

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/inventory"
	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/output"
)

type reportFlags struct {
	output, asOf     string
	evidence         string
	formats, earlier []string
	offline          bool
}

func newReport(a *app) *cobra.Command {
	var f reportFlags
	c := &cobra.Command{
		Use:   "report [REPO|RUN.json]…",
		Short: "Write a dashboard of exceptions, debt, conformance and schemas",
		Long: `Write a dashboard for one or more repositories: open findings, waivers, topics with
their consumers, and services by the standard's seven requirements. The HTML output
is one self-contained file. The Markdown output is a summary for a chat message.

Each argument is a repository directory, which is checked in full, or a file
written by evctl check -f json or evctl report -f json. The default is the current
repository. If a repository cannot be checked, the dashboard shows the error and
evctl exits with that error's exit code.

With -c and the platform group's configuration, its org.approvers, org.adopted and
org.calendar judge every repository, and the dashboard shows where one differs.`,
		Example: `  evctl report -o dashboard.html
  evctl report -o fleet.html ../orders ../ledger runs/billing.json
  evctl report -c platform.yaml --earlier history -o fleet.html runs/*.json
  evctl report -f html=dashboard.html -f openmetrics=evctl.prom -f markdown
  evctl report -f csv=exceptions.csv -f exceptions-json=exceptions.json
  evctl report --as-of 2027-03-31 -o quarter.html   # what will have expired by then`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error { return a.report(cmd.Context(), args, f) },
	}
	flags := c.Flags()
	flags.StringVarP(&f.output, "output", "o", "", "write to `FILE` instead of standard output; without -f, its extension selects the format (default: html)")
	formatFlagOf(c, &f.formats, formats.Dashboard().Names())
	flags.StringVar(&f.asOf, "as-of", "", "compute ages and states as of `DAY`, given as YYYY-MM-DD (default: today)")
	flags.StringArrayVar(&f.earlier, "earlier", nil, "show the trend since the JSON report in `PATH`, or those in that directory; repeatable")
	flags.StringVar(&f.evidence, "evidence", "", "also write the repository's test results and JVM lint to `FILE`, which the nightly job publishes for the fleet")
	flags.BoolVar(&f.offline, "offline", false, "do not contact remote registries")
	return c
}

func (a *app) report(ctx context.Context, sources []string, f reportFlags) error {
	targets, err := formats.ParseDashboard(f.formats, f.output)
	if err != nil {
		return err
	}
	if slices.Contains(targets, output.Target{Format: "html"}) && isTerminal(a.stdout) {
		return usage("use -o dashboard.html to write a file, or -f markdown to read the report in the terminal", "refusing to write HTML to a terminal")
	}
	now := time.Now()
	if f.asOf != "" {
		day, err := dashboard.ParseDay(f.asOf)
		if err != nil {
			return usage("--as-of 2027-03-31", "--as-of: %s", err)
		}
		now = day.Time()
	}
	if len(sources) == 0 {
		sources = []string{"."}
	}
	o := inventory.Options{Dir: a.dir, ConfigFile: a.config, Now: now, Offline: f.offline, EvidenceFile: f.evidence, Tool: tool(), Cache: cache(), Build: build()}
	earlier, err := inventory.Earlier(f.earlier, o)
	if err != nil {
		return err
	}
	var warnings bytes.Buffer // held back while the progress line is shown
	o.Warnings = &warnings
	done := a.progress("reporting")
	d, failure := inventory.Gather(ctx, sources, o)
	done()
	fmt.Fprint(a.stderr, warnings.String())
	if len(d.Repositories) == 0 {
		return failure
	}
	d.AddTrend(earlier...)
	if err := formats.Dashboard().Write(a.stdout, a.dir, targets, &d, a.style()); err != nil {
		return err
	}
	return failure
}
