package ci

import (
	"context"
	"slices"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/stricter"
	"github.com/evctl/evctl/ci/internal/waive"
	"github.com/evctl/evctl/ci/report"
)

// Run checks a repository and reports what it found. An error means that it
// could not judge; [ExitCode] tells whose mistake it is.
func Run(ctx context.Context, o Options) (report.Report, error) {
	g, err := openGate(ctx, o)
	if err != nil {
		return report.Report{}, publicError(err)
	}
	defer g.close()
	scope := g.scope
	scope.Breaks = g.unselectedBreaks(ctx)
	out, _, err := g.judge(ctx, scope)
	return out, withHints(err)
}

// judge checks the change under both policies, and reports the findings that it answers for.
func (g *gate) judge(ctx context.Context, scope check.Scope) (out report.Report, _ *waive.Waiver, _ error) {
	p, err := g.policyFor(scope)
	if err != nil {
		return out, nil, err
	}
	own, err := g.engine.Check(ctx, g.change, p, scope)
	if err != nil {
		return out, nil, err
	}
	base, err := stricter.CheckUnderBase(ctx, g.engine, own)
	if err != nil {
		return out, nil, err
	}
	if err := stricter.AddLoosenings(own, base); err != nil {
		return out, nil, err
	}
	own.Grade()
	stricter.Join(own, base)

	waiver := waive.New(own)
	waiver.WriteBaseline = g.options.WriteBaseline
	if err := waiver.Apply(ctx, waive.All()); err != nil {
		return out, nil, err
	}
	out = g.report(own, own.Families.List())
	g.setFailOn(&out, own, base)
	out.Hide(waiver.Hidden)
	return out, waiver, nil
}

// unselectedBreaks returns compat's findings for REG-001, if --only selects that rule and leaves
// compat out. Else it returns nil.
func (g *gate) unselectedBreaks(ctx context.Context) func() ([]evctl.Finding, error) {
	selected := g.scope.Rules
	namesCompat := selected.Family("compat") || slices.Contains(selected.Skip, "compat")
	if namesCompat || !selected.Rule("rfc/reg-001") {
		return nil
	}
	scope := g.scope
	scope.Rules.Only = []string{"compat"}
	return sync.OnceValues(func() ([]evctl.Finding, error) {
		out, _, err := g.judge(ctx, scope)
		return compatFindings(out), err
	})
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
	out, _, err := g.judge(ctx, g.scope)
	return out, withHints(err)
}
