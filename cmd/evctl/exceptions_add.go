package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/explain"
	"github.com/evctl/evctl/internal/app/waivers"
	"github.com/evctl/evctl/internal/output/escape"
)

func newExceptionsAdd(a *app) *cobra.Command {
	var f exceptions.Filing
	var base baseFlags
	var expires string
	c := &cobra.Command{
		Use:   "add [ID]",
		Short: "Request an exception for one finding; it waives nothing until it is approved",
		Long: `Request an exception for the finding whose fingerprint is ID. The exception is
waiting until an approver decides on it (evctl exceptions decide). It records
the published versions that the finding breaks and the new value, and covers
no others. If other operations of the service fail for the same cause, the one
exception lists them too. A request for a new failure covers no inherited ones.

The expiry date of an approved exception cannot be changed. To get more time,
use --renews, which requests a new exception with the same rules and match.`,
		Example: `  evctl exceptions add 7c1f0a9be2d4 --reason "nobody has read legacy_id since May" --owner @payments --url https://tracker.example.com/PAY-812
  evctl exceptions add --renews EX-2026-014 --reason "the partner moves in May" --owner @payments`,
		Args: takes(0, 1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if f.ExpiresAt, err = parseExpiry(expires); err != nil {
				return err
			}
			return a.exceptionsAdd(cmd.Context(), args, f, base)
		},
	}
	c.Flags().StringVar(&f.Reason, "reason", "", "why the finding cannot be fixed yet")
	c.Flags().StringVar(&f.Owner, "owner", "", "the person or team that requests the exception and will fix the finding")
	c.Flags().StringVar(&f.URL, "url", "", "link to the ticket or discussion")
	c.Flags().StringVar(&f.Renews, "renews", "", "renew this approved `EXCEPTION`; use instead of ID")
	c.Flags().StringVar(&expires, "expires", "", "the last `DAY` that you ask for, as YYYY-MM-DD")
	base.register(c)
	return c
}

func (a *app) exceptionsAdd(ctx context.Context, args []string, filing exceptions.Filing, base baseFlags) error {
	if (len(args) == 0) == (filing.Renews == "") {
		return usage("evctl check -v shows the fingerprint of each finding", "give either the fingerprint of a finding or --renews")
	}
	if filing.Reason == "" || filing.Owner == "" {
		return usage(`--reason "…" --owner @team`, "an exception needs a reason and an owner")
	}
	conf, err := a.load()
	if err != nil {
		return err
	}
	var filed waivers.Filed
	store := exceptionStore(conf)
	// Without the group's list, a request is still filed: the decision checks the limits again.
	if followed, err := ci.Follow(ctx, ci.Options{Config: conf, Against: base.against, Offline: base.offline}); err == nil {
		store.Config = followed.Config
	}
	switch {
	case filing.Renews != "":
		var file *exceptions.File
		if file, err = a.readExceptions(ctx, conf); err != nil {
			return err
		}
		filed, err = store.Renew(file, filing, time.Now())
	case !explain.IsFingerprint(args[0]):
		return usage("evctl check -v shows the fingerprint of each finding", "%q is not a valid fingerprint: want 12 hex digits", args[0])
	default:
		var checked report.Report
		if _, err = explain.Find(conf, args[0], func(all bool) (report.Report, error) {
			checked, err = base.check(ctx, conf, all)
			return checked, err
		}); err != nil {
			return err
		}
		filed, err = store.Add(filing, args[0], &checked, time.Now())
	}
	if err != nil {
		return err
	}
	if filed.Earlier {
		escape.Linef(a.stdout, "%s is already filed for this finding and is waiting, so nothing was added", filed.ID)
		return nil
	}
	escape.Linef(a.stdout, "%s is filed in %s, waiting", filed.ID, conf.Exceptions.File)
	if len(filed.Waives.Operations) > 1 {
		escape.Linef(a.stdout, "it covers %d operations of %s", len(filed.Waives.Operations), filed.Waives.Service)
	}
	if len(conf.Org.Approvers) == 0 && conf.Org.Follow == "" {
		escape.Linef(a.stderr, "hint: nobody can approve the request yet; first merge org.approvers in evctl.yaml")
	}
	return nil
}
