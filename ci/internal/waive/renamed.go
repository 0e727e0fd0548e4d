package waive

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/renames"
	"github.com/evctl/evctl/internal/match"
)

// traceRenames gives the findings about code the names under which they may be recorded.
func (w *Waiver) traceRenames(ctx context.Context) error {
	tracer := w.out.Renames
	tracer.Trace(ctx, w.out.Findings)
	if err := tracer.Err(); err != nil {
		w.out.Notef("findings in renamed code count as new, and no waiver of code counts as unused: %v", err)
	}
	return ctx.Err()
}

// refuseCopies keeps new code from the waiver of a function that once had its name.
func (w *Waiver) refuseCopies(ctx context.Context) error {
	tracer, found := w.out.Renames, w.out.Findings
	if !w.editsCode() || !slices.ContainsFunc(found, renames.IsAboutCode) {
		return nil
	}
	tracer.Trace(ctx, w.out.Code.Findings())
	isSuspect := func(f evctl.Finding) bool { return cmp.Or(tracer.Successors[match.Site(f)], f.Subject) != f.Subject }
	suspects := finding.Filter(found, isSuspect)
	if len(suspects) == 0 {
		return nil
	}
	old, err := w.out.BaseFindings(ctx, suspects)
	if err != nil {
		return fmt.Errorf("check the base branch for renamed code: %w", err)
	}
	index := match.NewIndex(old)
	for i, f := range found {
		if !isSuspect(f) || index.Mentions(f) || w.isExceptedWithService(f) {
			continue
		}
		w.out.Introduced[f.ID()] = true
		note := "a waiver under this name belongs to " + tracer.Successors[match.Site(f)] + "; to request an exception, rename this function first"
		found[i].Related = append(slices.Clip(f.Related), evctl.Related{Position: f.Position, Message: note})
		found[i].Exception = nil
	}
	return nil
}

func (w *Waiver) isExceptedWithService(f evctl.Finding) bool {
	return f.Exception != nil && f.Exception.Waives && w.Policy.Exceptions.Find(f.Exception.ID).Match.Service != ""
}
