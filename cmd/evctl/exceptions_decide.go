package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/output/escape"
)

type decideFlags struct {
	approve, deny     bool
	approver, expires string
}

func newExceptionsDecide(a *app) *cobra.Command {
	var f decideFlags
	c := &cobra.Command{
		Use:     "decide ID",
		Aliases: []string{"approve", "deny"},
		Short:   "Approve or deny a waiting exception or accepted break",
		Long: `Record a decision on the waiting exception or accepted break ID.

An approval takes effect once it is merged into the base branch. The approver
must be in org.approvers on that branch and must not be the exception's owner.
Without --expires, the exception gets the date that was asked for, or else
lasts six months. org.max-exception-days sets a shorter limit.
An accepted break never expires.

evctl exceptions approve and evctl exceptions deny imply the flag of that name.`,
		Example: `  evctl exceptions decide EX-2026-014 --approve --approver @platform --expires 2027-03-31
  evctl exceptions decide EX-2026-014 --deny --approver @platform`,
		Args: takes(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.approve = f.approve || cmd.CalledAs() == "approve"
			f.deny = f.deny || cmd.CalledAs() == "deny"
			return a.exceptionsDecide(cmd.Context(), args[0], f)
		},
	}
	c.ValidArgsFunction = a.completePending
	c.Flags().BoolVar(&f.approve, "approve", false, "approve the exception: waive the finding until the expiry date")
	c.Flags().BoolVar(&f.deny, "deny", false, "deny the exception")
	c.Flags().StringVar(&f.approver, "approver", "", "who decides; must be in org.approvers and must not be the owner")
	c.Flags().StringVar(&f.expires, "expires", "", "the last `DAY` on which the approval is valid, as YYYY-MM-DD")
	return c
}

func (a *app) exceptionsDecide(ctx context.Context, id string, f decideFlags) error {
	if f.approve == f.deny || f.approver == "" || f.deny && f.expires != "" {
		return usage("evctl exceptions decide "+id+" --approve --approver @team [--expires DAY], or --deny --approver @team", "give --approver and either --approve or --deny; --expires requires --approve")
	}
	ruling := exceptions.Ruling{Decision: exceptions.Denied, Approver: f.approver}
	if f.approve {
		ruling.Decision = exceptions.Approved
	}
	var err error
	if ruling.ExpiresAt, err = parseExpiry(f.expires); err != nil {
		return err
	}
	conf, err := a.load()
	if err != nil {
		return err
	}
	followed, err := ci.Follow(ctx, ci.Options{Config: conf})
	if err != nil {
		return err
	}
	store := exceptionStore(followed.Config)
	if isAccepted, err := store.DecideAccepted(id, ruling, time.Now()); err != nil {
		return err
	} else if isAccepted {
		escape.Linef(a.stdout, "%s is %s by %s; the decision takes effect once it is on the base branch", id, ruling.Decision, ruling.Approver)
		return nil
	}
	e, err := store.Decide(id, ruling, time.Now())
	if err != nil {
		return err
	}
	if e.Decision == exceptions.Denied {
		escape.Linef(a.stdout, "%s is denied by %s", e.ID, e.Approver)
		return nil
	}
	escape.Linef(a.stdout, "%s is approved by %s until %s; the approval takes effect once it is on the base branch", e.ID, e.Approver, e.ExpiresAt.Format(time.DateOnly))
	return nil
}
