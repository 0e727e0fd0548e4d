package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/explain"
	"github.com/evctl/evctl/internal/app/validate"
)

func newExplain(a *app) *cobra.Command {
	var plan string
	c := &cobra.Command{
		Use:   "explain [RULE|ID]",
		Short: "Explain a rule or a finding, and how to fix it",
		Example: `  evctl explain                      # list all rules
  evctl explain compat/probable-rename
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
				return a.explainFinding(cmd.Context(), args[0])
			}
			rule, err := findRule(args[0])
			if err != nil {
				return err
			}
			return report.Page(a.stdout, rule, a.style())
		},
	}
	c.Flags().StringVar(&plan, "plan", "", "list the parts of the schemas of `SUBJECT` (or subject@version) that need the slower fallback validator")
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

func (a *app) explainFinding(ctx context.Context, id string) error {
	conf, err := a.load()
	if err != nil {
		return err
	}
	finding, err := findFinding(ctx, conf, id)
	if err != nil {
		return err
	}
	style := a.style()
	a.locate(&style, conf, false)
	return explain.WriteFinding(a.stdout, finding, ci.Rules(), style)
}

// findFinding runs the gate and returns the finding with a fingerprint.
func findFinding(ctx context.Context, conf *config.Config, id string) (evctl.Finding, error) {
	return explain.Find(id, func(all bool) (report.Report, error) {
		return ci.Run(ctx, ci.Options{Config: conf, All: all, Tool: tool()})
	})
}
