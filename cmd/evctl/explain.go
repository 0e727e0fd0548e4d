package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/explain"
	"github.com/evctl/evctl/internal/app/validate"
)

func newExplain(a *app) *cobra.Command {
	var plan string
	var base baseFlags
	c := &cobra.Command{
		Use:     "explain [RULE|ID]",
		Aliases: []string{"rules"},
		Short:   "Explain a rule or a finding, and how to fix it",
		Example: `  evctl explain                      # list all rules
  evctl explain compat/probable-rename
  evctl explain -v lint/dual-write   # the whole page of a rule
  evctl explain 7c1f0a9be2d4         # a finding, by its fingerprint
  evctl explain --plan order.paid    # which parts use the fast validator`,
		Args:              takes(0, 1),
		ValidArgsFunction: completeRules,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case plan != "":
				return a.explainPlan(cmd.Context(), plan, args)
			case len(args) == 0:
				return report.Rules(a.stdout, ci.Rules(), a.style())
			case explain.IsFingerprint(args[0]):
				return a.explainFinding(cmd.Context(), args[0], base)
			}
			rule, err := findRule(args[0])
			if err != nil {
				return err
			}
			return explain.WriteRule(a.stdout, rule, a.style())
		},
	}
	c.Flags().StringVar(&plan, "plan", "", "list the parts of the schemas of `SUBJECT` (or subject@version) that need the slower fallback validator")
	base.register(c)
	complete(c, "plan", a.completeRefs)
	return c
}

// explainPlan tells what of a subject's schemas the validator compiles.
func (a *app) explainPlan(ctx context.Context, subject string, args []string) error {
	if len(args) > 0 {
		return usage("evctl explain --plan "+subject, "--plan cannot be used with a rule or finding argument")
	}
	conf, err := a.load()
	if err != nil {
		return err
	}
	plans, err := validate.Plans(ctx, conf, subject)
	if err != nil {
		return err
	}
	return report.Plans(a.stdout, plans)
}

func (a *app) explainFinding(ctx context.Context, id string, base baseFlags) error {
	conf, err := a.load()
	if err != nil {
		return err
	}
	finding, err := explain.Find(conf, id, func(all bool) (report.Report, error) { return base.check(ctx, conf, all) })
	if err != nil {
		return err
	}
	style := a.style()
	a.locate(&style, conf, false)
	return explain.WriteFinding(a.stdout, finding, ci.Rules(), style)
}

// baseFlags repeat the flags of the evctl check that printed a fingerprint.
type baseFlags struct {
	against string
	offline bool
}

func (f *baseFlags) register(c *cobra.Command) {
	c.Flags().StringVar(&f.against, "against", "", "find ID with `REF` as the base branch, as in evctl check")
	c.Flags().BoolVar(&f.offline, "offline", false, "find ID without the remote registry")
}

func (f baseFlags) check(ctx context.Context, conf *config.Config, all bool) (report.Report, error) {
	return ci.Run(ctx, ci.Options{Config: conf, All: all, Against: f.against, Offline: f.offline, Identify: true, Tool: tool()})
}
