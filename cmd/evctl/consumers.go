package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/output/escape"
)

func newConsumers(a *app) *cobra.Command {
	var file string
	var values []string
	c := &cobra.Command{
		Use:   "consumers [SUBJECT]",
		Short: "List the consumers of a subject, and which of them a proposed schema would break",
		Long: `List the consumers that service contracts declare: the versions and fields of a
subject that each one reads, and how far back it replays. Contracts are read from
this repository and from the locations under "consumers" in evctl.yaml.

With --file, show the effect of a proposed schema on each consumer. Exit with
status 1 if the schema is incompatible, even if no declared consumer is affected.`,
		Example: `  evctl consumers order.paid
  evctl consumers order.paid --file draft.json
  evctl consumers order.paid --file events/order.paid@3 -f markdown
  evctl consumers -f json > consumers.json`,
		Args:              takes(0, 1),
		ValidArgsFunction: a.completeSubjects,
		RunE: func(cmd *cobra.Command, args []string) error {
			subject := ""
			if len(args) > 0 {
				subject = args[0]
			} else if file != "" {
				return usage("evctl consumers SUBJECT --file FILE", "--file requires a SUBJECT argument")
			}
			return a.consumers(cmd.Context(), subject, file, values)
		},
	}
	c.Flags().StringVar(&file, "file", "", "the proposed `SCHEMA`: a file or a schema reference")
	formatFlagOf(c, &values, formats.Consumers("").Names())
	complete(c, "file", a.completeRefs)
	return c
}

func (a *app) consumers(ctx context.Context, subject, file string, values []string) error {
	set := formats.Consumers(tool())
	targets, err := set.Parse(values)
	if err != nil {
		return err
	}
	conf, err := a.load()
	if err != nil {
		return err
	}
	a.warnUnreadContracts(ctx, conf)
	//lint:ignore SA1019 deprecated only for programs outside evctl
	table, err := ci.ReadersOf(ctx, conf, a.workDir(), subject, file)
	if err != nil {
		return err
	}
	for _, note := range table.Notes {
		escape.Linef(a.stderr, "evctl: %s", note)
	}
	style := a.style()
	style.Rules, style.Fails = ci.Rules(), conf.FailOn.Fails
	a.locate(&style, conf, false)
	if err := set.Write(a.stdout, a.dir, targets, table, style); err != nil {
		return err
	}
	r := table.Report(tool())
	if ci.ExitCode(r, nil, conf.FailOn) != ci.ExitClean {
		return invalidOr(r)
	}
	return nil
}

// warnUnreadContracts names the contracts whose consumers are missing from a result.
// Other errors are left to the command, which reads the same files.
func (a *app) warnUnreadContracts(ctx context.Context, conf *config.Config) {
	//lint:ignore SA1019 deprecated only for programs outside evctl
	if declared, err := ci.Consumers(ctx, conf, true); err == nil {
		for _, note := range decide.UnreadContracts(declared) {
			escape.Linef(a.stderr, "evctl: %s", note)
		}
	}
}

// invalidOr ends a command by its findings, or by a schema that is none.
func invalidOr(r report.Report) error {
	for _, f := range r.Findings {
		if (evctl.Rule{ID: f.Rule}).Family() == "parse" {
			return errInvalid
		}
	}
	return errFindings
}
