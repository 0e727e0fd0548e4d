package gocode

import (
	"context"
	"path"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/link"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// editsCode reports whether there is a former state of the analysed code to compare with.
func (l linter) editsCode(a *analysis) bool { return l.Change.HasBase() && len(a.edited) > 0 }

// former analyses some modules as they were before the change. The proofs of some folders go first, and
// without folders all proofs get a small budget. Unlike Result.BaseFindings, it returns the payloads.
func (l linter) former(ctx context.Context, a *analysis, modules, folders []string) (_ *analysis, err error) {
	undone := *l.Input
	undone.Change = l.Change.Undo(nil)
	focus := &lint.Focus{Folders: folders, Quick: l.out.Code.Quick || len(folders) == 0}
	before := &analysis{config: a.config, unread: a.unread, projectOf: a.projectOf, mayMatchNothing: true, focus: focus}
	before.buildsFor, before.modules = a.buildsFor, a.modules // a pattern may match in any module
	before.allMessages = a.allMessages                        // another value would miss the cache
	if before.overlay, err = (linter{Input: &undone}).overlay(ctx); err != nil {
		return nil, err
	}
	return before, before.run(ctx, modules)
}

// causedElsewhere returns the new findings that are not near the change. A change can cause
// them by the key, the handle or the publisher that it passes to another package.
func (l linter) causedElsewhere(ctx context.Context, a *analysis) ([]evctl.Finding, error) {
	if !l.editsCode(a) {
		return nil, nil
	}
	isNear := a.nearChange()
	caused := finding.Filter(a.findings, func(f evctl.Finding) bool { return !isNear(f) && l.countsElsewhere(f) })
	for _, withProofs := range []bool{false, true} { // the cheap analysis usually has all of them
		if len(caused) == 0 {
			break
		}
		var modules, folders []string
		for _, f := range caused {
			modules = append(modules, a.moduleOf[f.ID()])
			if withProofs {
				folders = append(folders, path.Dir(f.Position.File))
			}
		}
		before, err := l.former(ctx, a, change.Union(modules, nil), folders)
		if err != nil {
			return nil, err
		}
		caused = notOnBase(caused, before.findings)
	}
	return caused, nil
}

// countsElsewhere reports whether a finding far from the change is worth an analysis of the former code.
// An undecided proof is the costliest to repeat.
func (l linter) countsElsewhere(f evctl.Finding) bool {
	switch f.Rule {
	case lintrules.UnusedIgnore.ID, lintrules.BadDirective.ID, lintrules.Incomplete.ID:
		return false
	case lintrules.Undecided.ID:
		return f.Path == string(link.PaymentQuestion) || f.Path == string(link.PublishQuestion)
	}
	return l.Policy.Config.Severity(f.Rule, f.Severity) >= evctl.Warning
}
