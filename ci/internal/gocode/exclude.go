package gocode

// This file applies lint.exclude. Lint still follows calls into excluded code, and reports nothing there.

import (
	"context"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/link"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// skippedModules returns the modules that are not loaded: the unread and the excluded ones.
func (a *analysis) skippedModules() []string {
	isLoaded := func(module string) bool { return !slices.Contains(a.unread, module) && !a.config.Lint.Excludes(module) }
	return slices.DeleteFunc(slices.Clone(a.modules), isLoaded)
}

// withoutExcluded returns the result of a run without its parts about excluded code.
func (a *analysis) withoutExcluded(ctx context.Context, o lint.Options, r lint.Result) lint.Result {
	if len(a.config.Lint.Exclude) == 0 {
		return r
	}
	excludes := a.config.Lint.Excludes
	r.Findings = finding.Filter(r.Findings, func(f evctl.Finding) bool { return !excludes(f.Position.File) || a.limitsOtherCode(ctx, o, f) })
	r.Folders = slices.DeleteFunc(r.Folders, excludes)
	r.Affected = slices.DeleteFunc(r.Affected, excludes)
	r.Safe = slices.DeleteFunc(r.Safe, func(s link.Answer) bool { return excludes(s.Position.File) })
	r.Uncovered = slices.DeleteFunc(r.Uncovered, func(p lint.Place) bool { return excludes(p.Position.File) })
	r.Directives = slices.DeleteFunc(r.Directives, func(d *link.Directive) bool { return excludes(d.Pos.File) })

	facts := codefacts.Open(r.Facts)
	facts.Payloads = slices.DeleteFunc(facts.Payloads, func(p codefacts.Payload) bool { return excludes(p.Position.File) })
	r.Facts = codefacts.Seal(facts)
	return r
}

// limitsOtherCode reports whether a finding in excluded code says that the analysis of other code
// is incomplete: a library is missing, or other code imports the package that could not be read.
func (a *analysis) limitsOtherCode(ctx context.Context, o lint.Options, f evctl.Finding) bool {
	if f.Rule != lintrules.Incomplete.ID {
		return false
	}
	if isMissingLibrary := f.Path != ""; isMissingLibrary {
		return true
	}
	o.Changed, o.Focus = []string{f.Position.File}, &lint.Focus{}
	r, err := lint.Run(ctx, o)
	isIncluded := func(folder string) bool { return !a.config.Lint.Excludes(folder) }
	return err != nil || slices.ContainsFunc(r.Affected, isIncluded)
}

// noteExcluded counts and names the excluded sources among some files.
func (l linter) noteExcluded(files []string) {
	family := l.out.Families["lint"]
	var excluded []string
	for _, file := range files {
		isSource := path.Ext(file) == ".go" || codefacts.OtherLanguage(file) != ""
		if isSource && l.Policy.Config.Lint.Excludes(file) {
			excluded = append(excluded, file)
			family.Uncovered = append(family.Uncovered, evctl.Related{Position: evctl.Position{File: file}, Message: "excluded: listed under lint.exclude"})
		}
	}
	if len(excluded) == 0 {
		return
	}
	family.Counts["excluded-files"] += len(excluded)
	names := excluded[0]
	if others := len(excluded) - 1; others > 0 {
		names += " and " + text.Count(others, "more file", "more files")
	}
	l.out.NoteBackground("excluded: " + names + " (listed under lint.exclude)")
}
