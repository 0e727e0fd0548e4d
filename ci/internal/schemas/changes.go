package schemas

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/decide"
)

// Changes lists what a change does to each subject, as evctl diff does.
func Changes(ctx context.Context, in *check.Input) (changes []report.SubjectChange, _ error) {
	if !in.Scope.Rules.Family("compat") {
		return nil, nil
	}
	for _, subject := range in.Registries.Touched {
		c, err := changeOf(ctx, in, subject)
		if err != nil {
			return nil, err
		}
		if c.Kind != "" {
			changes = append(changes, c)
		}
	}
	return changes, nil
}

// changeOf returns a change without a kind if the subject's versions are as published.
func changeOf(ctx context.Context, in *check.Input, subject string) (report.SubjectChange, error) {
	c := report.SubjectChange{Subject: subject, Mode: in.Mode(subject)}
	history, err := in.Registries.Published.States(ctx, subject)
	if err != nil {
		return c, err
	}
	now, err := in.Registries.Head.States(ctx, subject)
	if err != nil {
		return c, err
	}
	if len(history) > 0 && !in.Registries.Has(subject) {
		c.Kind = report.Removed
		return c, nil
	}
	inPlace := in.Registries.Head.InPlace(subject)
	earlier := decide.Schemas(history)
	q := decide.NewQuestion(in.Policy.Config, subject, in.Settings(subject))
	for _, q.New = range unpublished(history, now, inPlace) {
		old := in.Registries.Draft(ctx, q.New)
		if old == nil {
			old = predecessor(earlier, q.New, inPlace)
		}
		if old == nil {
			c.Kind = report.Added
			return c, nil
		}
		q.Old = []*evctl.Schema{old}
		log, _, err := q.Diff(ctx, in.Decider)
		if ctx.Err() != nil {
			return c, ctx.Err()
		}
		c.Kind = report.Changed
		if err != nil { // the list must not change the check's result
			log = &report.Changelog{Backward: evctl.Invalid, Forward: evctl.Invalid}
		}
		c.Versions = append(c.Versions, log)
		c.Imports = changedImports(in, q.New)
		earlier = append(earlier, q.New)
	}
	return c, nil
}

func changedImports(in *check.Input, v *evctl.Schema) (files []string) {
	for _, ref := range v.Refs {
		if ref.File != v.File && in.Change.Paths[ref.File] {
			files = append(files, ref.File)
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// predecessor returns what a version replaces or follows, or nil.
func predecessor(earlier []*evctl.Schema, v *evctl.Schema, inPlace bool) (found *evctl.Schema) {
	for _, old := range slices.Backward(earlier) {
		if inPlace {
			return old
		}
		isCloser := found == nil || old.Version > found.Version
		if old.Version <= v.Version && isCloser {
			found = old
		}
	}
	return found
}
