package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/app/waivers"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/output/escape"
)

func newExceptions(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:     "exceptions",
		Short:   "Request, approve and list temporary waivers of findings",
		Example: "  evctl exceptions ls --due\n  evctl exceptions add 7c1f0a9be2d4 --reason 'nobody reads it, see PAY-812' --owner @payments",
		Args:    noSuchCommand,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	c.AddCommand(newExceptionsList(a), newExceptionsAdd(a), newExceptionsDecide(a), newExceptionsClose(a), newExceptionsPrune(a))
	return c
}

func newExceptionsList(a *app) *cobra.Command {
	var due bool
	var outputs []string
	c := &cobra.Command{
		Use:     "ls",
		Aliases: []string{"list"},
		Short:   "List exceptions and accepted breaks with their states",
		Long: `List the exceptions and, in a second table, the accepted breaks with their
authors from git. With --due, list only those that need action: waiting for
more than five business days, expired, or expiring within 14 days.`,
		Example: "  evctl exceptions ls\n  evctl exceptions ls --due -f json",
		Args:    takes(0, 0),
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.exceptionsList(cmd.Context(), due, outputs) },
	}
	c.Flags().BoolVar(&due, "due", false, "list only the exceptions that need action")
	formatFlagOf(c, &outputs, formats.Exceptions().Names())
	return c
}

func (a *app) exceptionsList(ctx context.Context, due bool, outputs []string) error {
	targets, err := formats.Exceptions().Parse(outputs)
	if err != nil {
		return err
	}
	conf, err := a.load()
	if err != nil {
		return err
	}
	file, err := a.readExceptions(ctx, conf)
	if err != nil {
		return err
	}
	calendar, err := ci.Calendar(conf, confined.Dir(conf.Root))
	if err != nil {
		return err
	}
	if followed, err := ci.Follow(ctx, ci.Options{Config: conf}); err != nil {
		escape.Linef(a.stderr, "business days are those of this repository's calendar: %v", err)
	} else if followed.Calendar != nil {
		calendar = *followed.Calendar
	}
	breaks, malformed, err := waivers.ReadBreaks(conf)
	if err != nil {
		return err
	}
	now := time.Now()
	rows, none := file.List(now, calendar), "no exceptions"
	if due {
		none = "nothing is due"
		rows, breaks = waivers.Due(rows), waivers.Overdue(breaks, now, calendar)
	}
	if err := waivers.AddAuthors(ctx, conf, breaks); err != nil {
		escape.Linef(a.stderr, "the authors of accepted breaks are not known: %v", err)
	}
	if len(rows)+len(breaks) == 0 {
		fmt.Fprintln(a.stderr, none)
	}
	listing := waivers.Listing{Exceptions: rows, Breaks: breaks}
	if err := formats.Exceptions().Write(a.stdout, a.dir, targets, listing, a.style()); err != nil {
		return err
	}
	faults := append(file.Faults(), malformed...)
	for _, f := range faults {
		escape.Linef(a.stderr, "%s: %s: %s", f.Position, f.Severity, f.Message)
	}
	if len(faults) > 0 {
		return errFindings
	}
	return nil
}

// readExceptions returns the exceptions with their descriptions, as far as the repository can be checked.
func (a *app) readExceptions(ctx context.Context, conf *config.Config) (*exceptions.File, error) {
	file, err := exceptionStore(conf).Read()
	if err != nil {
		return nil, err
	}
	file, err = waivers.Describe(file, func(skip []string) ([]evctl.Finding, error) {
		defer a.progress("checking")()
		r, err := ci.Run(ctx, ci.Options{Config: conf, All: true, Offline: true, Skip: skip})
		return r.Findings, err
	})
	if err != nil {
		escape.Linef(a.stderr, "some exceptions have no description, because the check failed: %v", err)
	}
	return file, ctx.Err()
}

// parseExpiry reads the value of --expires. An empty value is the zero time.
func parseExpiry(value string) (time.Time, error) {
	day, err := time.Parse(time.DateOnly, value)
	if err != nil && value != "" {
		return day, usage("--expires 2027-03-31", "--expires: %q is not a valid date", value)
	}
	return day, nil
}

func exceptionStore(conf *config.Config) waivers.Store {
	return waivers.Store{Config: conf, ResolveRule: resolveRule}
}
