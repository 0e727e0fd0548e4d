package ci

import (
	"context"
	"errors"
	"fmt"

	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/engine"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/ci/internal/stricter"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/files/confined"
)

// A gate holds the values that a caller's options stand for.
type gate struct {
	options Options // with Config and Now set
	engine  *engine.Engine
	change  *change.Change
	policy  *policy.Policy // without accepted breaks; see policyFor
	scope   check.Scope

	firstSchemas []string // of the last judgement; see check.Code
}

// openGate prepares a check of every part of a repository. The caller must call close.
func openGate(ctx context.Context, o Options) (*gate, error) {
	o, err := o.resolved()
	if err != nil {
		return nil, err
	}
	partial := o.Staged || o.New || len(o.Only)+len(o.Skip) > 0
	if o.WriteBaseline && partial {
		return nil, &UsageError{errors.New("--baseline write needs a check of everything"), "remove --staged, --new, --only and --skip"}
	}
	o.All = o.All || o.WriteBaseline
	scope, err := o.scope(check.Everything)
	if err != nil {
		return nil, err
	}
	c, err := o.openChange(ctx)
	if err != nil {
		return nil, err
	}
	if !o.Staged {
		if err := sources.RequireCheckout(ctx, o.Config, c.Repo); err != nil {
			c.Repo.Close()
			return nil, err
		}
	}
	return newGate(ctx, o, c, scope)
}

// openGateForCode is openGate for code alone. A check of all code works without git.
func openGateForCode(ctx context.Context, o Options) (*gate, error) {
	o, err := o.resolved()
	if err != nil {
		return nil, err
	}
	scope, err := o.scope(check.GoCode | check.OtherCode | check.Paths)
	if err != nil {
		return nil, err
	}
	c, err := o.openChange(ctx)
	if err != nil {
		if o.Staged || o.New || o.Changed {
			return nil, err
		}
		c = change.None(confined.Dir(o.Config.Root))
	}
	return newGate(ctx, o, c, scope)
}

func newGate(ctx context.Context, o Options, c *change.Change, scope check.Scope) (_ *gate, err error) {
	g := &gate{options: o, engine: engine.New(o.tools()), change: c, scope: scope}
	additions := o.policy()
	additions.NeedsSchemas = scope.Has(check.Schemas)
	if g.policy, err = policy.Read(ctx, c, o.Config, additions); err != nil {
		g.close()
		return nil, err
	}
	return g, nil
}

func (g *gate) close() {
	if g.change.Repo != nil {
		g.change.Repo.Close()
	}
}

// policyFor returns the change's policy, with its accepted breaks if the scope has a use for them.
func (g *gate) policyFor(scope check.Scope) (*policy.Policy, error) {
	if !scope.ReachesSchemas(g.change, g.policy) {
		return g.policy, nil
	}
	return g.policy.WithAccepted(g.change)
}

func (g *gate) report(result *check.Result, families []report.Family) report.Report {
	out := report.New(g.options.Tool, comparedWith(result.Input), families, result.Findings)
	out.Notes = append(result.Notes, result.GroupNotes()...)
	out.Background = result.Background()
	out.OfChange = !result.Input.Scope.All
	out.Exemptions = result.Exemptions
	out.UpgradeNotes = result.UpgradeNotes
	out.Unstaged = unstagedEntries(result)
	out.Summary.Strict = result.Strict
	return out
}

// setFailOn names the fail-on that decides, unless that is the one which the caller has.
func (g *gate) setFailOn(out *report.Report, own, base *check.Result) {
	level, fromBase := stricter.FailOn(own, base, out.Findings)
	if fromBase {
		out.Notes = append(out.Notes, fmt.Sprintf("fail-on is %s on the base branch: a loosening takes effect after the merge", level))
	}
	if fromBase || level != g.options.Config.FailOn {
		out.FailOn = level.String()
	}
}

func comparedWith(in *check.Input) report.Against {
	a := report.Against{Kind: "none"}
	if !in.Scope.Has(check.Schemas) {
		return a
	}
	c, cfg := in.Change, in.Policy.Config
	a.Commit, a.MergeBase = c.Base.Commit, c.Ancestor.Commit
	a.Mode = cfg.Compatibility.String()
	a.Policy = string(cfg.Semantics.Policy)
	if c.HasBase() {
		a.Kind, a.Name = "git", c.Ref
	}
	if in.Registries.Remote != nil {
		a.Registry = sources.Host(cfg.Registry)
	}
	return a
}

// withHints prepares the error of a check for the caller.
func withHints(err error) error { return sources.WithOfflineHint(publicError(err)) }

// localContracts reads the contracts of the change, without the network.
func (g *gate) localContracts(ctx context.Context) (*consumers.Declared, error) {
	places := g.policy.Consumers(g.change)
	places.Offline = true
	return decide.ReadConsumers(ctx, places)
}
