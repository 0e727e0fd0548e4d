package main

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/internal/app/waivers"
	"github.com/evctl/evctl/internal/output/escape"
)

func newExceptionsPrune(a *app) *cobra.Command {
	var options waivers.PruneOptions
	var against string
	c := &cobra.Command{
		Use:   "prune",
		Short: "Close expired and unused exceptions",
		Long: `Close the exceptions that have expired or that match no finding of
evctl check --all. An approval of the last 14 days stays, because its change may
not be merged yet; evctl exceptions close ends it at once.

With --remove, delete them from the file instead, along with denied and closed
exceptions. A comment replaces each deleted entry, so that its id is not reused.
Comments and other entries are not changed.`,
		Example: "  evctl exceptions prune --dry-run\n  evctl exceptions prune --remove",
		Args:    takes(0, 0),
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.exceptionsPrune(cmd.Context(), options, against) },
	}
	c.Flags().BoolVar(&options.Remove, "remove", false, "delete the entries instead of closing them")
	c.Flags().BoolVar(&options.DryRun, "dry-run", false, "list the entries, and change nothing")
	c.Flags().StringVar(&against, "against", "", "use `REF` as the base branch, as in evctl check")
	return c
}

func (a *app) exceptionsPrune(ctx context.Context, options waivers.PruneOptions, against string) error {
	conf, err := a.load()
	if err != nil {
		return err
	}
	now := time.Now()
	done := a.progress("checking")
	r, err := ci.Run(ctx, ci.Options{Config: conf, All: true, Against: against, Now: now, Tool: tool()})
	done()
	if err := cmp.Or(err, ctx.Err()); err != nil { // after an incomplete check, exceptions only seem unused
		return err
	}
	pruned, err := exceptionStore(conf).Prune(r.Findings, options, now)
	if err != nil {
		return err
	}
	for _, p := range pruned {
		escape.Linef(a.stdout, "%s %s: %s", options.Action(p), p.ID, p.Why)
	}
	if len(pruned) == 0 {
		fmt.Fprintln(a.stderr, "nothing to prune")
		fmt.Fprintln(a.stderr, "hint: an approval of the last 14 days stays; if its finding is fixed, run evctl exceptions close ID")
	}
	return nil
}
