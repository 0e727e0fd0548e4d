package ci

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/input"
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
	o, err := serviceOptions(r.config, s.files, r.options.Now)
	if err != nil {
		return nil, err
	}
	o.Exceptions, o.Waivers, o.Lint = r.waivers.file, r.waivers.run, r.analysed
	inputs := hidden.Of(&o)
	inputs.Code, inputs.Cache = r.facts, r.options.Cache
	if r.scope.tip != "" {
		inputs.Base = r.scope.published
	}
	o.Mode = func(subject string) evctl.Mode { return r.mode(s, subject) }
	inputs.Validate = sampleValidator(ctx, r.config, nil, s.files)
	if r.config.Registry.Dir != "" || len(r.config.Schemas) > 0 {
		o.Source, o.Field = s.current, fields(r.config.Semantics.Evctl())
		inputs.Validate = sampleValidator(ctx, r.config, s.current, s.files)
	}
	if !s.all {
		o.Touched = func(files []string) bool {
			return slices.ContainsFunc(files, r.isChanged) || r.changesCodeOf(s, files[0])
		}
	}
	result, err := contracts.Check(ctx, s.files, o)
	if err != nil {
		return nil, err
	}
	if err := r.limitRollout(ctx, s, result); err != nil {
		return nil, err
	}
	if err := noteUncheckedKeys(s.files, result.Services); err != nil {
		return nil, err
	}
	r.sawServices(result)
	return result.Findings(), nil
}

// isChanged reports whether a file, or one below a folder, changed.
func (r *run) isChanged(name string) bool {
	return r.scope.changed[name] || r.scope.touches(func(file string) bool { return strings.HasPrefix(file, name+"/") })
}

// touchesServices reports whether the change holds a file that could matter to
// a service. Go code matters if it was analysed and there is a contract.
func (r *run) touchesServices(s *sides) bool {
	if r.scope.touches(func(file string) bool { return path.Ext(file) != ".go" }) {
		return true
	}
	if r.analysed == nil {
		return false
	}
	files, err := contracts.Files(s.files, r.config.Contracts, decide.GuessesContracts(r.config), r.config.Consumers...)
	return err != nil || len(files) > 0 // contracts.Check reports the error
}

// changesCodeOf reports whether analysed Go code changed in the module that holds a
// contract or, where no module does, below the contract's folder.
func (r *run) changesCodeOf(s *sides, contract string) bool {
	if r.analysed == nil {
		return false
	}
	root := path.Dir(contract)
	for root != "." && !exists(s.files, path.Join(root, "go.mod")) {
		root = path.Dir(root)
	}
	if !exists(s.files, path.Join(root, "go.mod")) {
		root = path.Dir(contract)
	}
	return r.scope.touches(func(file string) bool {
		return path.Ext(file) == ".go" && (root == "." || strings.HasPrefix(file, root+"/"))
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

// serviceOptions are what the configuration says of services, but for the
// registry and the exceptions.
func serviceOptions(cfg *config.Config, fsys fs.FS, now time.Time) (contracts.Options, error) {
	judged, err := samples(fsys, cfg.Envelope.Events)
	if err != nil {
		return contracts.Options{}, err
	}
	o := contracts.Options{Globs: cfg.Contracts, Guess: decide.GuessesContracts(cfg), Others: cfg.Consumers, Topics: cfg.Org.Topics, Now: now, Judged: judged}
	*hidden.Of(&o) = input.Run{Replay: cfg.Org.Replay, Quarantine: cfg.Org.Quarantine, Regions: cfg.Org.Regions}
	if hidden.Of(&o).ReplayFiles, err = samples(fsys, cfg.Org.ReplayRequests); err != nil {
		return o, err
	}
	if cfg.Org.Adopted != "" {
		o.Adopted, err = time.Parse(time.DateOnly, cfg.Org.Adopted)
	}
	return o, err
}

// Conformance judges the services of the work tree by the RFC: those named, or
// all. Exceptions and approvers count as the work tree has them.
func Conformance(ctx context.Context, cfg *config.Config, services []string, strict bool, now time.Time) (result contracts.Result, err error) {
	if err := cfg.ResolveRules(Rules()); err != nil {
		return result, &UsageError{Err: err}
	}
	fsys := os.DirFS(cfg.Root)
	o, err := serviceOptions(cfg, fsys, now)
	if err != nil {
		return result, err
	}
	if o.Lint, hidden.Of(&o).Code, err = analysedCode(ctx, cfg, fsys); err != nil {
		return result, err
	}
	o.Services, o.Strict, o.Mode = services, strict, cfg.Mode
	hidden.Of(&o).Cache, _ = diskcache.FromContext(ctx)
	if o.Exceptions, err = readExceptions(fsys, cfg.Exceptions.File); err != nil {
		return result, err
	}
	calendar, err := Calendar(cfg, fsys)
	if err != nil {
		return result, err
	}
	o.Waivers = exceptions.Run{Now: now, Calendar: calendar, Base: o.Exceptions, Approvers: cfg.Org.Approvers, All: true}
	hidden.Of(&o).Validate = sampleValidator(ctx, cfg, nil, fsys)
	if cfg.Registry.Dir != "" || len(cfg.Schemas) > 0 {
		registry, close, err := OpenRegistry(ctx, cfg)
		if err != nil {
			return result, err
		}
		defer func() { err = errors.Join(err, close()) }()
		o.Source, o.Field = registry, fields(cfg.Semantics.Evctl())
		hidden.Of(&o).Validate = sampleValidator(ctx, cfg, registry, fsys)
		hidden.Of(&o).Incompatible = incompatible(ctx, cfg, now)
	}
	if result, err = contracts.Check(ctx, fsys, o); err == nil {
		err = noteUncheckedKeys(fsys, result.Services)
	}
	for i := range result.Services {
		for j := range result.Services[i].Verdicts {
			v := &result.Services[i].Verdicts[j]
			if v.Severity != evctl.Off {
				v.Severity = cfg.Severity(v.Rule, v.Severity)
			}
		}
	}
	if errors.Is(err, contracts.ErrUnknownService) {
		err = &UsageError{err, "evctl rfc without arguments shows all services"}
	}
	return result, err
}

// incompatible returns a function that lists the errors of compat/ about an event type.
// Its first call compares the versions of all types.
func incompatible(ctx context.Context, cfg *config.Config, now time.Time) func(string) ([]evctl.Finding, error) {
	compare := sync.OnceValues(func() (map[string][]evctl.Finding, error) {
		out, err := Run(ctx, Options{Config: cfg, Now: now, All: true, Offline: true, Only: []string{"compat"}})
		bySubject := map[string][]evctl.Finding{}
		for _, f := range out.Findings {
			if familyOf(f) == "compat" && f.Severity >= evctl.Error {
				bySubject[f.Subject] = append(bySubject[f.Subject], f)
			}
		}
		return bySubject, err
	})
	return func(eventType string) ([]evctl.Finding, error) {
		bySubject, err := compare()
		return bySubject[eventType], err
	}
}

// VerifyContracts looks at the contracts of the work tree alone, and returns
// how many there are and what is wrong with them.
func VerifyContracts(ctx context.Context, cfg *config.Config) (int, []evctl.Finding, error) {
	fsys := os.DirFS(cfg.Root)
	o, err := serviceOptions(cfg, fsys, time.Time{})
	if err != nil {
		return 0, nil, err
	}
	return contracts.Verify(ctx, fsys, o)
}
