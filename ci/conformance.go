package ci

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/registry/dir"
)

// services judges the services that the change touches by the RFC.
func (r *run) services(ctx context.Context, s *sides) ([]evctl.Finding, error) {
	if !r.selected.family("rfc") && !r.selected.family("contract") {
		return nil, nil
	}
	if !s.all && !r.touchesServices(s) {
		r.skipServices(report.NotLookedAt, "no contract or file that it names changed")
		return nil, nil
	}
	o := contracts.Options{Now: r.options.Now, Exceptions: r.waivers.file, Waivers: r.waivers.run, Lint: r.analysed, Cache: r.options.Cache}
	o.Moved, o.Compat = s.relocated, r.unreportedBreaks(ctx, s)
	if r.scope.tip != "" {
		o.Base = r.scope.published
	}
	var registry *dir.Registry
	if hasRegistry(r.config) {
		registry = s.current
	}
	if !s.all {
		o.Touched = func(files []string) bool {
			return slices.ContainsFunc(files, r.isChanged) || r.changesCodeOf(s, files[0]) || o.Compat != nil && len(s.subjects) > 0
		}
	}
	result, err := services.Check(ctx, r.config, s.files, registry, o)
	if err == nil {
		var again bool
		if again, err = r.analyseForServices(ctx, s, result.Services); again {
			o.Lint = r.analysed
			result, err = services.Check(ctx, r.config, s.files, registry, o)
		}
	}
	if err != nil {
		return nil, err
	}
	if err := r.limitRollout(ctx, s, result); err != nil {
		return nil, err
	}
	r.sawServices(result)
	return append(result.Findings(), r.unreportedViews(result)...), nil
}

// isChanged reports whether a file, or one below a folder, changed.
func (r *run) isChanged(name string) bool {
	return r.scope.changed[name] || r.scope.touches(func(file string) bool { return strings.HasPrefix(file, name+"/") })
}

// touchesServices reports whether the change holds a file that could matter to
// a service. Go code matters if it is analysed and there is a contract.
func (r *run) touchesServices(s *sides) bool {
	if r.scope.touches(func(file string) bool { return path.Ext(file) != ".go" }) {
		return true
	}
	if r.analysed == nil && !r.analysesForServices(s) {
		return false
	}
	files, err := services.Files(r.config, s.files)
	return err != nil || len(files) > 0 // contracts.Check reports the error
}

// changesCodeOf reports whether analysed Go code changed in the module that holds a
// contract or, where no module does, below the contract's folder.
func (r *run) changesCodeOf(s *sides, contract string) bool {
	if r.analysed == nil && !r.analysesForServices(s) {
		return false
	}
	root := codeRoot(s.files, contract)
	return r.scope.touches(func(file string) bool {
		return isGo(file) && !strings.HasSuffix(file, "_test.go") && (root == "." || strings.HasPrefix(file, root+"/"))
	})
}

func (r *run) skipServices(state report.State, why string) {
	for _, family := range []string{"contract", "rfc"} {
		if r.selected.family(family) {
			r.ledger.skipped(family, state, why)
		}
	}
}

// sawServices notes what was looked at. Invalid contracts were, too.
func (r *run) sawServices(result contracts.Result) {
	switch {
	case result.Seen == 0:
		r.skipServices(report.NotConfigured, "")
		return
	case len(result.Services)+len(result.Invalid) == 0:
		r.skipServices(report.NotLookedAt, "no contract or file that it names changed")
		return
	}
	if r.selected.family("contract") {
		r.ledger.saw("contract", "contracts", len(result.Services)+len(result.Invalid))
	}
	if !r.selected.family("rfc") {
		return
	}
	r.ledger.saw("rfc", "services", len(result.Services))
	for _, s := range result.Services {
		r.ledger.saw("rfc", "verdicts", len(s.Verdicts))
	}
	if n := result.Count(verdict.Error); n > 0 {
		r.ledger["rfc"].Counts["unread"] = n
	}
}

func hasRegistry(cfg *config.Config) bool { return cfg.Registry.Dir != "" || len(cfg.Schemas) > 0 }
