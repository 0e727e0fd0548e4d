package ci

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/engine"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/waive"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/eventtype"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/dir"
)

// deployFamilies are the families that have a say in whether a service can be
// deployed.
var deployFamilies = []string{"parse", "compat", "registry", "contract"}

// CanDeploy answers whether one service of the repository can be deployed: what
// it publishes against every published version, and what it consumes against
// what is published now. The report's Answer is yes or no, and its findings are
// the reasons. Of the options, those that choose what to look at have no effect.
func CanDeploy(ctx context.Context, o Options, service string) (report.Report, error) {
	o.All = true
	o.New = false
	o.WriteBaseline = false
	o.Only = deployFamilies
	o.Skip = nil
	g, err := openGate(ctx, o)
	if err != nil {
		return report.Report{}, publicError(err)
	}
	defer g.close()
	result, err := g.checkDeployment(ctx, service)
	if err != nil {
		return report.Report{}, withHints(err)
	}
	families := slices.DeleteFunc(result.Families.List(), func(f report.Family) bool { return !slices.Contains(deployFamilies, f.Name) })
	out := g.report(result, families)
	out.Question, out.Answer = "can "+service+" be deployed?", "yes"
	if finding.Fails(out.Findings, g.policy.Config.FailOn) {
		out.Answer = "no"
	}
	return out, nil
}

func (g *gate) checkDeployment(ctx context.Context, service string) (*check.Result, error) {
	if err := g.policy.Group.Err; err != nil { // every deployment needs the list
		return nil, err
	}
	p, err := g.policyFor(g.scope)
	if err != nil {
		return nil, err
	}
	scope := g.scope
	scope.Subjects, err = g.publishedBy(ctx, service)
	if err != nil {
		return nil, err
	}
	result, err := g.engine.Open(ctx, g.change, p, scope)
	if err != nil {
		return nil, err
	}
	registries := result.Input.Registries
	catalog, err := result.Input.Catalog(ctx, p.Config, registries.CheckedOut())
	if err != nil {
		return nil, err
	}
	result.Input.Scope.Subjects = slices.DeleteFunc(slices.Clone(scope.Subjects), func(name string) bool { return catalog.Upstream[name] != "" })
	types := catalog.Types().WithRemote(ctx, registries.Remote)
	d := deployment{result.Input, result, g.engine, g.options.Against, types, catalog}
	if result.Findings, err = d.check(ctx, service); err != nil {
		return nil, err
	}
	result.Grade()
	stages := append(waive.Recorded(), (*waive.Waiver).PassAdditions)
	return result, waive.New(result).Apply(ctx, stages)
}

// A deployment checks the contract of one service, and what the service publishes and consumes.
type deployment struct {
	*check.Input
	out     *check.Result
	engine  *engine.Engine
	against string // see Options
	types   *eventtype.Index
	catalog *sources.Catalog
}

func (d deployment) check(ctx context.Context, name string) ([]evctl.Finding, error) {
	now, err := d.publishedNow(ctx)
	if err != nil {
		return nil, err
	}
	found, err := d.checkContract(ctx, registry.Join(d.catalog, now), name)
	if err != nil {
		return nil, err
	}
	declared, err := d.out.Consumers(ctx)
	if err != nil {
		return nil, err
	}
	contract := declared.Contract(name)
	if contract == nil {
		return found, nil
	}
	if len(contract.Spec.Publishes)+len(contract.Spec.Consumes) == 0 {
		return nil, &UsageError{fmt.Errorf("%s: service %s publishes and consumes nothing", contract.File, name), "list its events under publishes or consumes"}
	}
	published, err := d.checkPublished(ctx)
	if err != nil {
		return nil, err
	}
	consumed, err := d.checkConsumed(ctx, now, consumers.Of(contract))
	return slices.Concat(found, published, consumed), err
}

// publishedNow is what is published already: on the base branch itself that is
// its last commit, where a check compares with the one before.
func (d deployment) publishedNow(ctx context.Context) (evctl.Source, error) {
	if d.against != "" {
		return d.Registries.Joined, nil
	}
	base, err := d.Change.Repo.BaseRef(ctx)
	if err != nil || !base.OnIt {
		return d.Registries.Joined, nil // a repository without commits publishes nothing
	}
	head, err := d.Change.Repo.Head(ctx)
	if err != nil {
		return nil, err
	}
	git, err := dir.Published(ctx, d.Change.Repo, head, sources.Layout(d.Policy.Config))
	if err != nil || d.Registries.Remote == nil {
		return git, err
	}
	return registry.Join(git, d.Registries.Remote), nil
}

// checkContract asks what is wrong with the contract itself.
func (d deployment) checkContract(ctx context.Context, source evctl.Source, name string) ([]evctl.Finding, error) {
	o := contracts.Options{Now: d.Now, Services: []string{name}, Whole: true}
	if err := services.Complete(ctx, d.Policy.Config, d.Change.Head.Files, d.catalog, &o); err != nil {
		return nil, err
	}
	o.Source, o.Validate = d.types.Source(source), nil
	result, err := contracts.Check(ctx, d.Change.Head.Files, o)
	if errors.Is(err, contracts.ErrUnknownService) {
		return nil, &UsageError{err, "evctl rfc lists the services of this repository"}
	}
	d.out.Families.Saw("contract", "contracts", len(result.Services)+len(result.Invalid))
	return slices.DeleteFunc(result.Findings(), func(f evctl.Finding) bool { return !strings.HasPrefix(f.Rule, "contract/") }), err
}

// checkPublished judges what the service publishes, as a check of everything would.
func (d deployment) checkPublished(ctx context.Context) ([]evctl.Finding, error) {
	subjects := d.Scope.Subjects
	if len(subjects) == 0 {
		return nil, nil
	}
	compared, registered, err := d.engine.CheckSchemas(ctx, d.Input, d.out)
	registered = finding.Filter(registered, func(f evctl.Finding) bool { return slices.Contains(subjects, f.Subject) })
	return append(compared, registered...), err
}

// publishedBy lists the subjects that the contract of a service publishes.
func (g *gate) publishedBy(ctx context.Context, service string) ([]string, error) {
	declared, err := g.localContracts(ctx)
	if err != nil {
		return nil, err
	}
	names := []string{}
	if contract := declared.Contract(service); contract != nil {
		for _, published := range contract.Spec.Publishes {
			names = append(names, published.Events...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// checkConsumed judges whether the service reads what is published.
func (d deployment) checkConsumed(ctx context.Context, now evctl.Source, list []consumers.Consumer) ([]evctl.Finding, error) {
	var found []evctl.Finding
	for _, c := range list {
		c.Subject = d.types.Subject(c.Subject)
		published, err := now.Versions(ctx, c.Subject)
		if err != nil {
			return nil, err
		}
		known, err := registry.Join(d.catalog, now).Versions(ctx, c.Subject)
		if err != nil {
			return nil, err
		}
		if d.catalog.Upstream[c.Subject] != "" {
			published = known
		}
		for _, change := range readings(known, published, c) {
			q := decide.NewQuestion(d.Policy.Config, c.Subject, d.Registries.Head.Settings(c.Subject))
			q.Old = change.Old
			q.New = change.New
			q.Mode = change.Mode
			q.Merged = true
			q.Consumers = consumers.Readers([]consumers.Consumer{c})
			answer, err := q.Ask(ctx, d.Decider)
			if err != nil {
				return nil, err
			}
			d.out.Families.Saw("compat", "versions", len(change.Old))
			for _, f := range answer.Findings {
				if len(f.Consumers) > 0 || strings.HasPrefix(f.Rule, "parse/") {
					found = append(found, f)
				}
			}
		}
	}
	return withoutDuplicates(found), nil
}

// readings are the questions whether a consumer reads the published versions
// that it does not list: newer ones with the nearest older that it lists, and
// those older than all with its oldest. Lists ascend.
func readings(known, published []*evctl.Schema, c consumers.Consumer) []evctl.Change {
	listed := slices.DeleteFunc(slices.Clone(known), func(v *evctl.Schema) bool { return !slices.Contains(c.Versions, v.Version) })
	if len(listed) == 0 {
		return nil // which is a finding about the contract
	}
	var changes []evctl.Change
	past := evctl.Change{New: listed[0], Mode: evctl.Mode{Backward: true, All: true}}
	for _, v := range published {
		switch reader := versionBefore(listed, v.Version); {
		case v.Retired || slices.Contains(c.Versions, v.Version):
		case reader == nil:
			past.Old = append(past.Old, v)
		default:
			changes = append(changes, evctl.Change{Old: []*evctl.Schema{reader}, New: v, Mode: evctl.Mode{Forward: true}})
		}
	}
	if len(past.Old) > 0 {
		changes = append(changes, past)
	}
	return changes
}

// versionBefore returns the last version below a number, or nil.
func versionBefore(versions []*evctl.Schema, number int) *evctl.Schema {
	var last *evctl.Schema
	for _, v := range versions {
		if v.Version < number {
			last = v
		}
	}
	return last
}

// withoutDuplicates drops findings that several versions yield alike.
func withoutDuplicates(found []evctl.Finding) []evctl.Finding {
	type fact struct {
		id        string
		direction evctl.Direction
		at        evctl.Position
	}
	seen := map[fact]bool{}
	return slices.DeleteFunc(found, func(f evctl.Finding) bool {
		key := fact{f.ID(), f.Direction, f.Position}
		known := seen[key]
		seen[key] = true
		return known
	})
}
