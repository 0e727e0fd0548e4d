package ci

import (
	"context"
	"errors"
	"io/fs"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/ci/internal/renames"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/hidden"
)

// Services judges the services of the work tree by the RFC, as evctl rfc does. Exceptions and
// approvers count as the work tree has them, but see [Follow]. Of the options it uses the configuration,
// Services, Strict, Approvers, Calendar, Cache, Build and Now.
func Services(ctx context.Context, o Options) (result contracts.Result, err error) {
	if o, err = o.resolved(); err != nil {
		return result, &UsageError{Err: err}
	}
	if o, err = Follow(ctx, o); err != nil {
		return result, err
	}
	cfg := o.Config
	fsys := confined.Dir(cfg.Root)
	files, err := services.Files(cfg, fsys)
	if err != nil {
		return result, err
	}
	inputs := contracts.Options{Services: o.Services, Strict: o.Strict, Now: o.Now, Cache: o.Cache}
	evidence := hidden.Of(&o)
	hidden.Of(&inputs).CapAge = evidence.CapAge
	if len(files) > 0 {
		if inputs.Lint, err = gocode.AnalyseAll(ctx, cfg, fsys, evidence.GivenJVM); err != nil {
			return result, publicError(err)
		}
	}
	if inputs.Exceptions, err = policy.ReadExceptions(fsys, cfg.Exceptions.File); err != nil {
		return result, err
	}
	inputs.Waivers = exceptions.Run{Now: o.Now, Base: inputs.Exceptions, Approvers: o.policy().ApproversOf(cfg), All: true}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	inputs.Waivers.Trace = renames.InWorkTree(ctx, cfg, inputs.Exceptions)
	if inputs.Waivers.Calendar, err = o.policy().CalendarOf(cfg, fsys); err != nil {
		return result, publicError(err)
	}
	var registry *sources.Catalog
	if (len(cfg.Upstream) > 0 || sources.HasLocal(ctx, cfg)) && len(files) > 0 {
		var close func() error
		if registry, close, err = sources.OpenCatalog(ctx, cfg, ""); err != nil {
			return result, publicError(err)
		}
		defer func() { err = errors.Join(err, close()) }()
		inputs.Compat = func() ([]evctl.Finding, error) {
			out, err := Run(ctx, Options{Config: cfg, Now: o.Now, Cache: o.Cache, Build: o.Build, Approvers: o.Approvers, All: true, Offline: true, Only: []string{"compat"}})
			return compatFindings(out), err
		}
	}
	result, err = services.Check(ctx, cfg, fsys, registry, inputs)
	for _, s := range result.Services {
		for i, v := range s.Verdicts {
			if v.Severity != evctl.Off {
				s.Verdicts[i].Severity = cfg.Severity(v.Rule, v.Severity)
			}
		}
	}
	if errors.Is(err, contracts.ErrUnknownService) {
		err = &UsageError{err, "evctl rfc without arguments shows all services"}
	}
	return result, err
}

// Conformance is [Services] for the services named, or all, without a cache.
//
// Deprecated: Use [Services].
func Conformance(ctx context.Context, cfg *config.Config, services []string, strict bool, now time.Time) (result contracts.Result, err error) {
	return Services(ctx, Options{Config: cfg, Services: services, Strict: strict, Now: now})
}

// VerifyContracts looks at the contracts of the work tree alone, and returns
// how many there are and what is wrong with them.
func VerifyContracts(ctx context.Context, cfg *config.Config) (int, []evctl.Finding, error) {
	return services.Verify(ctx, cfg, confined.Dir(cfg.Root))
}

// Calendar reads the organisation's calendar below fsys, the repository's root.
// Without one in the configuration it is Monday to Friday.
func Calendar(cfg *config.Config, fsys fs.FS) (exceptions.Calendar, error) {
	return public(policy.Options{}.CalendarOf(cfg, fsys))
}
