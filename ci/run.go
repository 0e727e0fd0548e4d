package ci

import (
	"cmp"
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/bundles"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/coverage"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/stricter"
	"github.com/evctl/evctl/ci/internal/waive"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// Run checks a repository and reports what it found. An error means that it
// could not judge; [ExitCode] tells whose mistake it is.
func Run(ctx context.Context, o Options) (report.Report, error) {
	if o.Staged && !o.All && !o.WriteBaseline {
		out, err := runHook(ctx, o)
		return out, publicError(err)
	}
	g, err := openGate(ctx, o)
	if err != nil {
		return report.Report{}, publicError(err)
	}
	defer g.close()
	return g.run(ctx)
}

func (g *gate) run(ctx context.Context) (report.Report, error) {
	ctx = protobuf.WithCompiler(ctx, g.engine.Compiler)
	scope := g.scope
	if needsUnselectedBreaks(scope.Rules) && g.mayPublishEvents(ctx) {
		breaks, err := g.judgeCompat(ctx)
		scope.Breaks = func() ([]evctl.Finding, error) { return breaks, err } // an error matters only if a service publishes events
	}
	out, waiver, err := g.judge(ctx, scope)
	if err == nil {
		out.Offers = waiver.Offers(ctx)
		waive.DateBreaks(ctx, waiver.Input, out.Findings)
		g.offerTags(ctx, out.Findings)
		g.listExceptions(ctx, scope, &out)
	}
	if err == nil && g.options.ListChanges {
		err = listChanges(ctx, waiver.Input, &out)
	}
	return out, withHints(err)
}

// judge checks the change under both policies, and reports the findings that it answers for.
func (g *gate) judge(ctx context.Context, scope check.Scope) (out report.Report, _ *waive.Waiver, _ error) {
	p, err := g.policyFor(scope)
	if err != nil {
		return out, nil, err
	}
	if p.Group.Err != nil && g.options.WriteBaseline {
		return out, nil, p.Group.Err
	}
	own, err := g.engine.Check(ctx, g.change, p, scope)
	if err != nil {
		return out, nil, err
	}
	g.firstSchemas = own.Code.FirstSchemas
	base, err := stricter.CheckUnderBase(ctx, g.engine, own)
	if err != nil {
		return out, nil, err
	}
	if err := stricter.AddLoosenings(ctx, own, base); err != nil {
		return out, nil, err
	}
	bundles.Check(ctx, own)
	g.warnOfDrafts(ctx, own)
	own.Grade()
	coverage.SpareProvisional(own)
	stricter.Join(own, base)
	own.NameOwners(own.Findings)
	base.NameOwners(own.Findings)

	waiver := waive.New(own)
	waiver.WriteBaseline = g.options.WriteBaseline
	if err := waiver.Apply(ctx, waive.All()); err != nil {
		return out, nil, err
	}
	if err := cmp.Or(own.SettleConsumers(own.Findings), base.SettleConsumers(own.Findings)); err != nil {
		return out, nil, err
	}
	if p.Group.Err != nil && (dependsOnGroup(own) || dependsOnGroup(base)) {
		return out, nil, p.Group.Err
	}
	if g.options.Identify {
		if err := waiver.Identify(ctx, own.Findings); err != nil {
			return out, nil, err
		}
	}
	out = g.report(own, own.Families.List())
	out.Incomplete = own.Incomplete
	g.setFailOn(&out, own, base)
	out.Hide(waiver.Hidden)
	return out, waiver, nil
}

// needsUnselectedBreaks reports whether --only selects REG-001, and leaves out the family that this rule reads.
func needsUnselectedBreaks(selected check.Selection) bool {
	namesCompat := selected.Family("compat") || slices.Contains(selected.Skip, "compat")
	return !namesCompat && selected.Rule("rfc/reg-001")
}

// mayPublishEvents reports whether a contract has a topic that its service publishes.
func (g *gate) mayPublishEvents(ctx context.Context) bool {
	declared, err := g.localContracts(ctx)
	publishes := func(c *service.Contract) bool { return len(c.Spec.Publishes) > 0 }
	return err != nil || g.policy.IsEditedBy(g.change) || slices.ContainsFunc(declared.Contracts, publishes)
}

// judgeCompat returns the findings of the family compat.
func (g *gate) judgeCompat(ctx context.Context) ([]evctl.Finding, error) {
	scope := g.scope
	scope.Rules.Only = []string{"compat"}
	out, _, err := g.judge(ctx, scope)
	return compatFindings(out), err
}

func compatFindings(r report.Report) []evctl.Finding {
	return finding.Filter(r.Findings, func(f evctl.Finding) bool { return finding.Family(f) == "compat" })
}

// Lint judges the Go code of a repository alone. It needs git only for what is
// staged and for what is new.
func Lint(ctx context.Context, o Options) (report.Report, error) {
	o.All, o.Only = !o.Changed, []string{"lint"}
	g, err := openGateForCode(ctx, o)
	if err != nil {
		return report.Report{}, publicError(err)
	}
	defer g.close()
	out, waiver, err := g.judge(ctx, g.scope)
	if err == nil {
		out.Offers = waiver.Offers(ctx)
	}
	if o.All {
		out.Notes = append(out.Notes, pythonRemedies(out.Findings)...)
	}
	return out, withHints(err)
}
