package gocode

import (
	"context"
	"io/fs"
	"path"
	"reflect"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/baseline"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/link"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// pythonCode is the Python sources of the work tree, or of the index.
type pythonCode struct {
	linter
	result lint.Result
}

// lintPython sets out.Code.Python. Without the setting, only evctl lint reads Python, and only
// where it has no other code: an upgrade must not fail the lint of a Go or Java service.
func (l linter) lintPython(ctx context.Context) ([]evctl.Finding, error) {
	isOnlyCode := l.isPlainLint() && l.out.Families["lint"].State == report.NotConfigured
	if !l.Policy.Config.Lint.Python.Enabled && !isOnlyCode || !l.needsCode() {
		return nil, nil
	}
	return l.lintPlatform(ctx, &pythonCode{linter: l})
}

// basePython analyses the code from which the change started, if the change's code was analysed.
func (l linter) basePython(ctx context.Context) ([]evctl.Finding, error) {
	if l.out.Code.Python.Files == nil || !l.Scope.Rules.Family("lint") {
		return nil, nil
	}
	a, _, err := analysePython(ctx, l.Policy.Config, l.Change.Ancestor.Files)
	a.checkExceptions(l.Policy.Exceptions)
	l.out.Code.Python.Findings = slices.Clone(a.findings)
	return a.findings, err
}

func (c *pythonCode) isPresent() bool {
	return c.Policy.Config.Lint.Python.Enabled || slices.ContainsFunc(ownFiles(c.Change.Unignored), change.IsPython)
}

func (c *pythonCode) whySkipped(context.Context) string {
	isInput := func(file string) bool {
		return change.IsPython(file) || slices.Contains([]string{"pyproject.toml", "setup.cfg"}, path.Base(file))
	}
	if c.isNarrowed() && !c.Change.Touches(isInput) {
		return "no Python code changed"
	}
	return ""
}

// pythonFiles returns the files of the index, or those of the work tree that git does not ignore.
func pythonFiles(ctx context.Context, in *check.Input) fs.FS {
	if in.Change.Staged {
		return in.Change.Unmerged()
	}
	return git.WithoutIgnored(ctx, in.Policy.Config.Root, in.Change.Unmerged())
}

func (c *pythonCode) read(ctx context.Context) (*analysis, error) {
	a, result, err := analysePython(ctx, c.Policy.Config, pythonFiles(ctx, c.Input))
	sources := slices.Concat(result.Analysed, result.Unanalysed)
	if err != nil || len(sources) == 0 {
		return nil, err
	}
	a.checkExceptions(c.Policy.Exceptions)
	c.result = result
	c.out.Code.Python = check.Sources{Findings: slices.Clone(a.findings), Files: sources, Partial: len(result.Unanalysed) > 0}
	return a, nil
}

func (c *pythonCode) prepareReport(ctx context.Context, a *analysis) error {
	c.countSources(len(c.result.Analysed), len(c.result.Unanalysed), "in Python, lint checks only dual writes and payments without a key")
	for _, f := range finding.Filter(a.findings, isGap) {
		isUnread := f.Key == "" // a smaller gap, such as one import, is named only by the change that brings it
		if isUnread && (c.Change.Paths[f.Position.File] || len(c.result.Analysed) == 0) {
			c.out.Introduced[f.ID()] = true
		}
	}
	if c.isNarrowed() {
		return c.narrow(ctx, a)
	}
	for _, sink := range c.Policy.Config.Lint.Sinks {
		if _, isCalled := c.result.Sinks[sink.Match]; !isCalled && isPythonSink(c.Policy.Config, sink.Match) {
			c.out.Notef("lint found no call of %s, which lint.sinks lists", sink.Match)
		}
	}
	return nil
}

// narrow keeps the findings whose call chain has a changed file, and the other findings if they are new.
// Those need a second analysis, which the hook leaves to CI.
func (c *pythonCode) narrow(ctx context.Context, a *analysis) error {
	changed := c.Change.Paths
	isNear := func(f evctl.Finding) bool {
		leadsThrough := slices.ContainsFunc(f.Related, func(r evctl.Related) bool { return changed[r.File] })
		return leadsThrough || changed[f.Position.File] || c.out.Introduced[f.ID()]
	}
	far := slices.DeleteFunc(slices.Clone(a.findings), isNear)
	a.findings = finding.Filter(a.findings, isNear)
	a.safe = slices.DeleteFunc(a.safe, func(s link.Answer) bool { return !changed[s.Position.File] })
	if len(far) == 0 || c.Change.Staged {
		return nil
	}
	base, _, err := analysePython(ctx, c.Policy.Config, c.Change.Ancestor.Files)
	a.findings = append(a.findings, notOnBase(far, base.findings)...)
	return err
}

// RevealedInPython returns the fingerprints of the findings that need the change's sinks, or a file
// that the baseline lists as not analysed. It repeats the analysis without both.
func RevealedInPython(ctx context.Context, out *check.Result, known *baseline.File) (map[string]bool, error) {
	unread := map[string]bool{}
	for _, e := range known.Entries {
		wholeFile := evctl.Finding{Rule: lintrules.NotAnalysed.ID, Subject: e.Subject} // a smaller gap has a key
		if e.ID == wholeFile.ID() {
			unread[e.Subject] = true
		}
	}
	policy, found := out.Input.Policy, out.Code.Python.Findings
	if len(found) == 0 || len(unread) == 0 && reflect.DeepEqual(policy.Config.Lint.Sinks, policy.Approval.Lint.Sinks) {
		return nil, nil
	}
	former := *policy.Config
	former.Lint.Sinks = policy.Approval.Lint.Sinks
	a := &analysis{config: &former}
	o := a.options(".")
	o.Python = pythonFiles(ctx, out.Input)
	o.Skips = func(file string) bool { return unread[file] || unread["python3"] } // the subject of a missing interpreter
	result, err := lint.Run(ctx, o)
	a.findings, a.directives = result.Findings, result.Directives
	a.checkExceptions(policy.Exceptions)
	revealed := map[string]bool{}
	for _, f := range notOnBase(found, a.findings) {
		revealed[f.ID()] = true
	}
	return revealed, err
}

func analysePython(ctx context.Context, cfg *config.Config, files fs.FS) (*analysis, lint.Result, error) {
	a := &analysis{config: cfg}
	o := a.options(".")
	o.Python, o.Excludes = files, cfg.Lint.Excludes
	result, err := lint.Run(ctx, o)
	a.findings, a.safe, a.directives = result.Findings, result.Safe, result.Directives
	return a, result, err
}

// isPythonSink tells a Python sink from a misspelled one of Go or Java, whose names have the same form.
func isPythonSink(cfg *config.Config, match string) bool {
	return cfg.Lint.Python.Enabled && codefacts.IsPythonName(confined.Dir(cfg.Root), match)
}

// dualWrites returns the positions of the dual writes that are errors.
func dualWrites(found []evctl.Finding) (positions []evctl.Position) {
	for _, f := range found {
		if f.Rule == lintrules.DualWrite.ID && f.Severity == evctl.Error {
			positions = append(positions, f.Position)
		}
	}
	return positions
}
