package gocode

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/lint/link"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// checkPayloads compares the Go types of the analysed code with the schemas and contracts
// of its project. It keeps the findings about the packages that the change affects, and adds to those
// the packages with a payload of a changed or an unknown event type.
func (l linter) checkPayloads(ctx context.Context, a *analysis) error {
	results, err := a.comparePayloads(ctx)
	if err != nil {
		return err
	}
	retagged := sync.OnceValue(func() map[jsonPart]string { return l.retagged() })
	lost, err := l.compareWithFormer(ctx, a, results)
	if err != nil {
		return err
	}
	ignores := link.Program{Directives: a.directives}
	affected := func(at evctl.Position) bool {
		return a.changed == nil || slices.Contains(a.affected, path.Dir(at.File))
	}
	type fact struct {
		id    string
		field evctl.Position
	}
	seen := map[fact]bool{}
	for i, result := range slices.Concat(results, lost.results) {
		p := result.Payload
		isLoss := i >= len(results)
		_, edited := l.editedField(p) // the publisher need not import the type
		for _, f := range result.Findings {
			key := fact{f.ID(), f.Position}
			reported := affected(p.Position) || slices.ContainsFunc(p.Via, affected)
			if f.Rule != lintrules.Undecided.ID {
				reported = reported || edited || isLoss
				isAboutType := f.Position == p.Position && f.Rule != lintrules.ReadNotDeclared.ID
				if isAboutType { // whichever call shows it
					key.field = evctl.Position{}
				}
			} else if a.changed != nil && lost.explains(f, p, retagged) {
				reported = false
			} else if at, changed := l.changedType(p, retagged); changed {
				f.Related = append(f.Related, at)
				reported = true
				l.out.Introduced[f.ID()] = true
			}
			ignores.ApplyIgnores(&f)
			if err := l.addConsumers(ctx, &f, p.Events); err != nil {
				return err
			}
			if reported && !seen[key] {
				seen[key] = true
				a.payloads = append(a.payloads, f)
			}
		}
		if result.Proof != "" {
			a.safe = append(a.safe, link.Answer{Question: link.PayloadQuestion, Position: p.Position, Subject: p.Function, Safe: true, Reason: result.Proof})
		}
	}
	a.dropUsedIgnores()
	return nil
}

// dropUsedIgnores removes the findings about unused directives that a payload's finding has used since.
func (a *analysis) dropUsedIgnores() {
	a.findings = slices.DeleteFunc(a.findings, func(f evctl.Finding) bool {
		return f.Rule == lintrules.UnusedIgnore.ID && slices.ContainsFunc(a.directives, func(d *link.Directive) bool { return d.Used && d.Pos == f.Position })
	})
}

// MayHitConsumer reports whether a finding is about a payload that has, or may have, a declared consumer.
func MayHitConsumer(ctx context.Context, out *check.Result, f evctl.Finding) bool {
	events, isPayload := out.PayloadEvents[f.ID()]
	if !isPayload {
		return false
	}
	offline := *out.Input // the question must neither fetch a list nor add a note to the result
	offline.Offline = true
	f.Ignore = &evctl.IgnoreState{}
	err := linter{Input: &offline, out: check.NewResult(&offline)}.addConsumers(ctx, &f, events)
	return err != nil || f.Ignore.Refusal != "" || len(f.Consumers) > 0
}

// addConsumers gives an ignored finding the services that read one of the event types, on either side of the change.
// It refuses the reason if consumers are also listed elsewhere: the hook, a fork and the fleet read no
// such list, and all must give one answer. Of any other finding, it keeps the event types for [MayHitConsumer].
func (l linter) addConsumers(ctx context.Context, f *evctl.Finding, events []string) error {
	if f.Ignore == nil {
		l.out.PayloadEvents[f.ID()] = change.Union(l.out.PayloadEvents[f.ID()], events)
		return nil
	}
	var names []string
	sides := []*check.Result{l.out}
	if l.Policy.IsEditedBy(l.Change) {
		base := *l.Input
		base.Policy = l.Policy.OfBase(l.Change)
		sides = append(sides, check.NewResult(&base))
	}
	isElsewhere := func(place string) bool {
		info, err := fs.Stat(l.Change.Head.Files, place)
		return err != nil || !info.IsDir()
	}
	for _, side := range sides {
		declared, err := side.Consumers(ctx)
		if err != nil {
			return err
		}
		if l.PartialConsumers || slices.ContainsFunc(side.Input.Policy.Config.Consumers, isElsewhere) {
			f.Ignore.Refusal = "the configuration lists consumers in other repositories, which the finding may hit"
		}
		for _, event := range events {
			for _, consumer := range declared.Of(event) {
				names = append(names, consumer.Service)
			}
		}
	}
	slices.Sort(names)
	f.Consumers = slices.Compact(names)
	return nil
}

// comparePayloads returns the results in the order of the code, and adds to the affected packages.
func (a *analysis) comparePayloads(ctx context.Context) (results []payloads.Result, err error) {
	slices.SortStableFunc(a.facts.Payloads, func(x, y codefacts.Payload) int { return x.Position.Compare(y.Position) })
	for _, p := range a.facts.Payloads {
		result, err := a.checkPayload(ctx, p)
		if err != nil {
			return nil, err
		} else if result.Proof == "" && result.Findings == nil {
			continue
		}
		events := result.Payload.Events
		if len(a.events) > 0 && (events == nil || slices.ContainsFunc(a.events, result.IsAbout)) {
			a.affected = change.Union(a.affected, []string{path.Dir(p.Position.File)})
		}
		results = append(results, result)
	}
	return results, nil
}

// checkPayload compares a payload with the schemas of its project.
func (a *analysis) checkPayload(ctx context.Context, p codefacts.Payload) (payloads.Result, error) {
	if p.EnvelopeOnly {
		return payloads.Result{}, nil
	}
	project, err := a.projectOf(p.Position.File)
	if errors.Is(err, errNestedConfig) {
		return payloads.Unchecked(p, err.Error(), "run evctl config verify in that folder"), nil
	} else if err != nil {
		return payloads.Result{}, err
	}
	return project.check(ctx, p)
}

// followsMessages reports whether the messages of a module may have schemas to be compared with.
func (a *analysis) followsMessages(ctx context.Context, module string) bool {
	if a.projectOf == nil {
		return false
	}
	project, err := a.projectOf(path.Join(module, "go.mod"))
	return err != nil || project.checker.HasJSON(ctx)
}

// contractsByCode returns a function that finds the contracts which may describe a Go file: those of
// the nearest folder above it, or else those of its module that stand apart from all code.
func contractsByCode(cfg *config.Config, files fs.FS) (func(file string) []*service.Contract, error) {
	names, err := services.Files(cfg, files)
	byFolder := map[string][]*service.Contract{}
	var apart []*service.Contract
	for _, name := range names {
		if c, err := service.Parse(name, discover.Read(files, name)); err == nil { // contract/invalid reports the others
			byFolder[path.Dir(name)] = append(byFolder[path.Dir(name)], c)
			if !change.HasCode(files, path.Dir(name)) {
				apart = append(apart, c)
			}
		}
	}
	return func(file string) []*service.Contract {
		if folder := change.Nearest(file, func(folder string) bool { return byFolder[folder] != nil }); byFolder[folder] != nil {
			return byFolder[folder]
		}
		isModule := func(folder string) bool { return change.Exists(files, path.Join(folder, "go.mod")) }
		return slices.DeleteFunc(slices.Clone(apart), func(c *service.Contract) bool {
			return change.Nearest(c.File, isModule) != change.Nearest(file, isModule)
		})
	}, err
}
