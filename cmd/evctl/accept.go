package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/text"
)

func newAccept(a *app) *cobra.Command {
	var intent ci.Intent
	var o ci.Options
	c := &cobra.Command{
		Use:   "accept [FINGERPRINT...]",
		Short: "Record the breaks of this change as intended",
		Long: `Record the breaks of the current change as intended, in one new file under
evctl.accepted/. Commit the file with the change. It covers exactly the recorded
findings, and never expires. Fingerprints limit it to those findings.

A break is a compat/ finding, or a removed or edited subject or version. If the
base branch names approvers, the entry needs the decision of one (evctl
exceptions decide). A break that hits a declared consumer cannot be accepted.

With --all, on the base branch and without a change, merged breaks are recorded too.`,
		Example: `  evctl accept --reason "no event ever had legacy_id"
  evctl accept 7c1f0a9be2d4 --reason "all readers know the new value"
  evctl accept --all --reason "merged before we used evctl"`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			intent.Fingerprints = args
			return a.accept(cmd.Context(), o, intent)
		},
	}
	c.ValidArgsFunction = cobra.NoFileCompletions
	c.Flags().StringVar(&intent.Reason, "reason", "", "why the break is intended, and safe")
	c.Flags().StringVar(&intent.Owner, "owner", "", "who asks for the approvers' decision (default: git's author)")
	c.Flags().BoolVar(&o.All, "all", false, "also record the breaks that the base branch has")
	c.Flags().StringVar(&o.Against, "against", "", "use `REF` as the base branch, as in evctl check")
	c.Flags().BoolVar(&o.Staged, "staged", false, "record the breaks of the staged files, without using the network")
	c.Flags().BoolVar(&o.Offline, "offline", false, "skip the remote registry")
	return c
}

// maxAcceptedLines limits the list of recorded findings without -v.
const maxAcceptedLines = 10

func (a *app) accept(ctx context.Context, o ci.Options, intent ci.Intent) (err error) {
	if o.Config, err = a.load(); err != nil && !(errors.Is(err, config.ErrNothing) && a.inRepository()) { // the base may hold something
		return err
	}
	o.Tool, o.Cache, o.Build = tool(), cache(), build()
	done := a.progress("checking")
	out, err := ci.Accept(ctx, o, intent)
	done()
	if err != nil {
		return err
	}
	for i, f := range out.Findings {
		if i == maxAcceptedLines && !a.verbose {
			escape.Linef(a.stdout, "… and %d more", len(out.Findings)-i)
			break
		}
		escape.Linef(a.stdout, "%s: %s [%s]", f.Position, f.Message, f.Rule)
	}
	for _, file := range out.Replaced {
		escape.Linef(a.stdout, "deleted %s, which no longer covered its findings", file)
	}
	switch count := text.Count(len(out.Findings), "finding", "findings"); {
	case out.Pending:
		escape.Linef(a.stdout, "recorded %s in %s; an approver must decide: %s", count, out.File, out.Approval)
	case out.File != "":
		escape.Linef(a.stdout, "accepted %s in %s; git add the file, and commit it with the change", count, out.File)
	}
	for _, f := range out.Refused {
		escape.Linef(a.stderr, "%s: not accepted: %s; %s [%s]", f.Position, f.Message, f.Remedy, f.Rule)
	}
	if len(out.Refused) > 0 {
		escape.Linef(a.stderr, "hint: publish a new event type and move the consumers to it, or request an exception with evctl exceptions add; if the break is merged, merge the consumers' move to the new version, and accept on a new branch")
		return errFindings
	}
	return nil
}
