// Package servicecheck checks the services that a change touches against their contracts and
// the RFC. It runs no other family: the findings of lint and compat are inputs.
package servicecheck

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/hidden"
)

// A checker checks the services of one input.
type checker struct {
	*check.Input
	out *check.Result
}

// Check judges the services that are in scope by the RFC.
func Check(ctx context.Context, in *check.Input, out *check.Result) ([]evctl.Finding, error) {
	c := checker{in, out}
	if !c.Scope.Rules.Family("rfc") && !c.Scope.Rules.Family("contract") {
		return nil, nil
	}
	if !c.Scope.All && !c.touchesServices() {
		c.skipServices(report.NotLookedAt, "no contract or file that it names changed")
		return nil, nil
	}
	o := contracts.Options{Now: c.Now, Exceptions: c.Policy.Exceptions, Waivers: out.ExceptionRun(ctx), Lint: gocode.ForServices(out), Cache: c.Cache}
	o.Moved, o.Compat = c.Scope.MovedInputs, c.Scope.Breaks
	hidden.Of(&o).DefersGo = c.Change.Staged && !c.Scope.All && !gocode.ReachesServices(in, out)
	if c.Change.HasBase() {
		o.Base = c.Change.Base.Files
	}
	if !c.Scope.All {
		o.Touched = func(files []string) bool {
			mayHaveBreaks := o.Compat != nil && len(c.Registries.Touched) > 0
			return mayHaveBreaks || c.Policy.UpdatesUpstream(c.Change) || slices.ContainsFunc(files, c.isChanged) || c.changesCodeOf(files[0])
		}
	}
	registry, err := c.catalog(ctx, o)
	if err != nil {
		return nil, err
	}
	result, err := services.Check(ctx, c.Policy.Config, c.Change.Head.Files, registry, o)
	if err != nil {
		return nil, err
	}
	again, err := gocode.AnalyseForServices(ctx, in, out, result.Services)
	if again {
		o.Lint = gocode.ForServices(out)
		result, err = services.Check(ctx, c.Policy.Config, c.Change.Head.Files, registry, o)
	}
	if err != nil {
		return nil, err
	}
	out.Services = result.Services
	if err := c.separateNewSharers(ctx, result); err != nil {
		return nil, err
	}
	if err := c.limitRollout(ctx); err != nil {
		return nil, err
	}
	c.dateCodeFindings()
	c.sawServices(result)
	refused, err := c.reviewUnkeyed(result)
	return slices.Concat(result.Findings(), c.unreportedViews(ctx, result), refused), err
}

// catalog returns the schemas, or nil. Upstream schemas are read only if a service is in scope.
func (c checker) catalog(ctx context.Context, o contracts.Options) (*sources.Catalog, error) {
	cfg, touched := c.Policy.Config, o.Touched
	isNeeded := len(cfg.Upstream) == 0 && c.HasLocal(ctx)
	if len(cfg.Upstream) > 0 {
		o.Touched = func(files []string) bool {
			isNeeded = isNeeded || touched == nil || touched(files)
			return false
		}
		_, _ = services.Check(ctx, cfg, c.Change.Head.Files, nil, o) // the real check reports an error
	}
	if !isNeeded {
		return nil, nil
	}
	return c.Catalog(ctx, cfg, c.Registries.CheckedOut())
}

// isChanged reports whether a file, or one below a folder, changed.
func (c checker) isChanged(name string) bool {
	return c.Change.Paths[name] || c.Change.Touches(func(file string) bool { return strings.HasPrefix(file, name+"/") })
}

// touchesServices reports whether the change holds a file that could matter to
// a service. Go code matters if it is analysed and there is a contract.
func (c checker) touchesServices() bool {
	if c.Change.Touches(func(file string) bool { return path.Ext(file) != ".go" }) {
		return true
	}
	if !gocode.ReachesServices(c.Input, c.out) {
		return false
	}
	files, err := services.Files(c.Policy.Config, c.Change.Head.Files)
	return err != nil || len(files) > 0 // contracts.Check reports the error
}

// changesCodeOf reports whether analysed Go code changed in the module that holds a
// contract or, where no module does, below the contract's folder.
func (c checker) changesCodeOf(contract string) bool {
	if !gocode.ReachesServices(c.Input, c.out) {
		return false
	}
	root := gocode.RootOf(c.Change.Head.Files, contract)
	return c.Change.Touches(func(file string) bool {
		return change.IsGo(file) && !strings.HasSuffix(file, "_test.go") && change.IsBelow(file, root)
	})
}

func (c checker) skipServices(state report.State, why string) {
	for _, family := range []string{"contract", "rfc"} {
		if c.Scope.Rules.Family(family) {
			c.out.Families.Skipped(family, state, why)
		}
	}
}

// sawServices notes what was looked at. Invalid contracts were, too.
func (c checker) sawServices(result contracts.Result) {
	switch {
	case result.Seen == 0:
		c.skipServices(report.NotConfigured, "")
		return
	case len(result.Services)+len(result.Invalid) == 0:
		c.skipServices(report.NotLookedAt, "no contract or file that it names changed")
		return
	}
	if c.Scope.Rules.Family("contract") {
		c.out.Families.Saw("contract", "contracts", len(result.Services)+len(result.Invalid))
	}
	if !c.Scope.Rules.Family("rfc") {
		return
	}
	c.out.Families.Saw("rfc", "services", len(result.Services))
	for _, s := range result.Services {
		c.out.Families.Saw("rfc", "verdicts", len(s.Verdicts))
	}
	for _, decided := range []verdict.Outcome{verdict.Pass, verdict.Warn, verdict.Fail, verdict.Waived} {
		c.out.Families.Saw("rfc", "decided-verdicts", result.Count(decided))
	}
	for _, undecided := range []verdict.Outcome{verdict.Inconclusive, verdict.NotProven, verdict.NotConfigured} {
		if n := result.Count(undecided); n > 0 {
			c.out.Families.Saw("rfc", "undecided-verdicts", n)
		}
	}
	if n := result.Count(verdict.Error); n > 0 {
		c.out.Families["rfc"].Counts["unread"] = n
	}
}
