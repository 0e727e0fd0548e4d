package gocode

import (
	"context"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/link"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// editsCode reports whether there is a former state of the analysed code to compare with.
func (l linter) editsCode(a *analysis) bool { return l.Change.HasBase() && len(a.edited) > 0 }

// former analyses some modules as they were before the change, with the proofs of some folders.
// Without folders, the cached result of an earlier check will do. Unlike Result.BaseFindings, with which it
// shares lint's cache, it can leave out all proofs, and it returns the payloads.
func (l linter) former(ctx context.Context, a *analysis, modules, folders []string) (_ *analysis, err error) {
	undone := *l.Input
	undone.Change = l.Change.Undo(nil)
	before := &analysis{config: a.config, unread: a.unread, projectOf: a.projectOf, mayMatchNothing: true, focus: &lint.Focus{Folders: folders}}
	before.allMessages = a.allMessages // another value would miss the cache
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
		caused = increased(caused, before.findings)
	}
	return caused, nil
}

// increased returns all occurrences of each fingerprint that has become more frequent at some severity.
// Inheritance then tells the new occurrences from the old ones.
func increased(now, before []evctl.Finding) []evctl.Finding {
	type kind struct {
		id       string
		severity evctl.Severity
	}
	unmatched := map[kind]int{}
	for _, f := range before {
		unmatched[kind{f.ID(), f.Severity}]++
	}
	grew := map[string]bool{}
	for _, f := range now {
		k := kind{f.ID(), f.Severity}
		unmatched[k]--
		if unmatched[k] < 0 {
			grew[k.id] = true
		}
	}
	return finding.Filter(now, func(f evctl.Finding) bool { return grew[f.ID()] })
}

// countsElsewhere reports whether a finding far from the change is worth an analysis of the former code.
// A directive may seem unused there for want of a proof, and an undecided proof is the costliest to repeat.
func (l linter) countsElsewhere(f evctl.Finding) bool {
	switch f.Rule {
	case lintrules.UnusedIgnore.ID, lintrules.BadDirective.ID, lintrules.Incomplete.ID:
		return false
	case lintrules.Undecided.ID:
		return f.Path == string(link.PaymentQuestion) || f.Path == string(link.PublishQuestion)
	}
	return l.Policy.Config.Severity(f.Rule, f.Severity) >= evctl.Warning
}

// compareWithFormer compares edited types with their former fields. Those fields may tell an event
// that nothing names, or show that a type with a directive has lost an optional name.
func (l linter) compareWithFormer(ctx context.Context, a *analysis, results []payloads.Result, retagged func() map[jsonPart]string) error {
	mismatched := map[string]bool{} // the Go types that already fail under the name of an event
	for _, r := range results {
		for _, f := range r.Findings {
			mismatched[f.Subject] = mismatched[f.Subject] || f.Rule == lintrules.PayloadMismatch.ID
		}
	}
	isEdited := func(r payloads.Result) bool {
		if r.Partial && r.Payload.Declared {
			_, changed := l.changedType(r.Payload, retagged)
			return changed || l.Change.Paths[r.Payload.Position.File]
		}
		_, edited := l.editedField(r.Payload)
		return r.Unnamed && !r.Payload.Consumer && edited && !mismatched[r.Findings[0].UnnamedType]
	}
	if !l.editsCode(a) || !slices.ContainsFunc(results, isEdited) {
		return nil
	}
	before, err := l.former(ctx, a, a.modules, nil)
	if err != nil {
		return err
	}
	for i, result := range results {
		if !isEdited(result) {
			continue
		}
		project, err := a.projectOf(result.Payload.Position.File)
		if err != nil {
			return err
		}
		if result.Unnamed {
			results[i] = project.checker.CheckEdited(ctx, result, before.facts.Payloads)
		} else {
			results[i] = project.checker.CheckLost(ctx, result, before.facts.Payloads, a.facts.Payloads)
		}
	}
	return nil
}
