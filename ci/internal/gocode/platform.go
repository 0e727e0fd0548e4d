package gocode

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/report"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// A platform is the code of one check in a language beside Go.
type platform interface {
	isPresent() bool
	// whySkipped returns "" if the check needs an analysis.
	whySkipped(context.Context) string
	// read analyses all the code, and sets its part of out.Code. It returns nil if there is no code.
	read(context.Context) (*analysis, error)
	// prepareReport keeps the findings that the change answers for, and counts the sources.
	prepareReport(context.Context, *analysis) error
}

func (l linter) lintPlatform(ctx context.Context, p platform) ([]evctl.Finding, error) {
	family := l.out.Families["lint"]
	if why := p.whySkipped(ctx); why != "" {
		if family.State == report.NotConfigured && p.isPresent() {
			l.out.Families.Skipped("lint", report.NotLookedAt, why)
		}
		return nil, nil
	}
	a, err := p.read(ctx)
	if a == nil || !l.Scope.Rules.Family("lint") {
		return nil, err
	}
	if err := p.prepareReport(ctx, a); err != nil {
		return nil, err
	}
	found := l.coverCode(a)
	a.answers(family, found)
	return found, nil
}

// needsCode reports whether the selected rules read code. The check of a past commit reads none.
func (l linter) needsCode() bool {
	return (l.Scope.Rules.Family("lint") || analysesWithoutLint(l.Input)) && l.Change.Head.Commit == ""
}

// isPlainLint reports whether the command is lint without patterns of Go packages.
func (l linter) isPlainLint() bool {
	return !l.Scope.Has(check.Schemas) && slices.Equal(l.Policy.Config.Lint.Packages, []string{"./..."})
}

// isNarrowed reports whether only what the change affects is reported.
func (l linter) isNarrowed() bool { return !l.Scope.All && !l.Policy.LintChanged }

// isGap reports whether a finding says that code was not analysed.
func isGap(f evctl.Finding) bool {
	return f.Rule == lintrules.Incomplete.ID || f.Rule == lintrules.NotAnalysed.ID
}

// countSources adds to the counts of lint. The scope is a note that says which rules apply to the sources.
func (l linter) countSources(analysed, unanalysed int, scope string) {
	family := l.out.Families["lint"]
	if analysed > 0 {
		if family.State != report.LookedAt {
			family.State, family.Note = report.LookedAt, ""
		}
		family.Counts["source-files"] += analysed
		l.out.NoteBackground(scope)
	} else if family.State == report.NotConfigured {
		family.State = report.NotLookedAt
	}
	if unanalysed > 0 {
		family.Counts["unanalysed-files"] += unanalysed
	}
}
