package ci

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// Run checks a repository and reports what it found. An error means that it
// could not judge; [ExitCode] tells whose mistake it is.
func Run(ctx context.Context, o Options) (report.Report, error) {
	r, err := begin(ctx, o)
	if err != nil {
		return report.Report{}, err
	}
	defer r.scope.repo.Close()
	_, out, err := r.report(ctx)
	return out, reached(err)
}

// begin reads the configuration and finds the two sides of a run, whose
// repository must be closed.
func begin(ctx context.Context, o Options) (*run, error) {
	cfg, err := load(o)
	if err != nil {
		return nil, err
	}
	if o.Now.IsZero() {
		o.Now = time.Now()
	}
	if o.WriteBaseline && (o.Staged || o.New || len(o.Only)+len(o.Skip) > 0) {
		return nil, &UsageError{errors.New("--baseline write needs a check of everything"), "remove --staged, --new, --only and --skip"}
	}
	o.All = o.All || o.WriteBaseline
	selected, err := newSelection(o, Rules())
	if err != nil {
		return nil, err
	}
	s, err := openScope(ctx, cfg, o)
	if err != nil {
		return nil, err
	}
	r := &run{options: o, config: cfg, selected: selected, scope: s, decider: compat.New().Remember(o.Cache, o.Build), compiler: &protobuf.Compiler{}}
	if err := r.prepare(); err != nil {
		return nil, errors.Join(err, s.repo.Close())
	}
	return r, nil
}

// prepare reads what both sides configure and waive.
func (r *run) prepare() error {
	if r.scope.tip == "" {
		r.notes = append(r.notes, "this is the first commit: nothing was published before it")
	}
	if err := r.readPolicy(); err != nil {
		return err
	}
	return r.scope.lookBack(r.config)
}

// load returns the configuration, its rules resolved. It may lead to nothing:
// then the old side decides whether that is a mistake or a change.
func load(o Options) (*config.Config, error) {
	cfg := o.Config
	if cfg == nil {
		var err error
		if cfg, err = config.Load(o.Dir, o.ConfigFile); err != nil && !errors.Is(err, config.ErrNothing) {
			return nil, err
		}
	}
	return cfg, cfg.ResolveRules(Rules())
}

// A run is one check under way.
type run struct {
	options   Options
	config    *config.Config // of the merge result, with overrides
	written   *config.Config // that without overrides
	overrides overrides
	base      *config.Config // of the base branch; nil if it has none
	underBase bool           // this is the basePass of another run
	codeOnly  bool           // only Go code is checked, without a registry
	selected  selection
	scope     *scope
	decider   evctl.Decider
	ledger    ledger
	coverage  *coverage
	unasked   bool // there is a remote registry, and it is left out
	waivers   waivers
	accepted  acceptedBreaks
	accepting bool               // the run is that of Accept
	compiler  *protobuf.Compiler // for digests and moved messages
	analysed  *service.Lint      // nil if no Go code was analysed
	unread    []string           // modules that the analysis leaves out
	broken    []string           // packages that do not type-check
	notes     []string
	strict    int // changes that would break a reader that rejects unknown fields
}

func (r *run) report(ctx context.Context) (*sides, report.Report, error) {
	if err := r.readAccepted(); err != nil {
		return nil, report.Report{}, err
	}
	s, found, err := r.check(ctx)
	if err != nil {
		return nil, report.Report{}, err
	}
	pass, err := r.checkUnderBase(ctx, found)
	if err != nil {
		return nil, report.Report{}, err
	}
	if pass != nil && r.base != nil {
		r.uncovered(found, pass.sides)
	}
	weakened, err := r.weakenedContracts()
	if err != nil {
		return nil, report.Report{}, err
	}
	found = pass.addTo(r, r.graded(slices.Concat(found, r.guards(s), weakened)))
	if found, err = r.waive(ctx, s, found); err != nil {
		return nil, report.Report{}, err
	}
	found, hidden, err := r.inherit(ctx, s, withoutPromoted(found))
	if err != nil {
		return nil, report.Report{}, err
	}
	r.excuseExpired(found, hidden)
	out := report.New(r.options.Tool, r.against(s), r.ledger.list(), found)
	out.FailOn = pass.failOn(r, out)
	out.Notes = r.notes
	out.Summary.Strict = r.strict
	out.Hide(hidden)
	return s, out, nil
}

// check returns the findings of the families under the run's policy, and records
// what they did not cover.
func (r *run) check(ctx context.Context) (*sides, []evctl.Finding, error) {
	if r.codeOnly {
		return r.checkCode(ctx)
	}
	s, err := r.openSides(ctx)
	if err != nil {
		return nil, nil, err
	}
	found, err := r.collect(ctx, s)
	if err != nil {
		return nil, nil, err
	}
	return s, r.cover(ctx, s, found), nil
}

func (r *run) against(s *sides) report.Against {
	if r.codeOnly {
		return report.Against{Kind: "none"}
	}
	a := r.scope.against(r.config)
	if s.remote != nil {
		a.Registry = hosts(r.config.Registry)
	}
	return a
}
