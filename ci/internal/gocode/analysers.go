package gocode

import (
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/match"
)

// An analyser lints the code of one platform. It supplies the findings of both sides of a change,
// and [match.Index] decides which findings are new.
type analyser struct {
	// head returns the findings with the change.
	head func(context.Context) ([]evctl.Finding, error)
	// base returns the findings without the change. It runs in the check of the base branch,
	// where the change is undone and out.Code starts as head has left it.
	base func(context.Context) ([]evctl.Finding, error)
}

// analysers lists the analysers. Go is first, because the others add to its counts.
func (l linter) analysers() []analyser {
	return []analyser{
		{head: l.lintGo, base: l.lintGo},
		{head: l.lintJVM, base: l.guessedJVM},
		{head: l.lintPython, base: l.basePython},
	}
}

// Lint analyses the code that is in scope, and sets out.Code.
func Lint(ctx context.Context, in *check.Input, out *check.Result) (all []evctl.Finding, _ error) {
	for _, a := range (linter{Input: in, out: out}).analysers() {
		supply := a.head
		if in.Change.IsBaseCheck() {
			supply = a.base
		}
		found, err := supply(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// notOnBase returns the findings that the base branch lacks, or has with a lower severity. It keeps all
// occurrences of such a fingerprint: inheritance would match a new occurrence alone with an old one.
func notOnBase(found, base []evctl.Finding) []evctl.Finding {
	index, isNew := match.NewIndex(base), map[string]bool{}
	for _, f := range found {
		if was, onBase := index.Take(f); !onBase || was.Severity < f.Severity {
			isNew[f.ID()] = true
		}
	}
	return finding.Filter(found, func(f evctl.Finding) bool { return isNew[f.ID()] })
}
