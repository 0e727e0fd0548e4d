package gocode

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/lint/jvm"
	"github.com/evctl/evctl/lint/link"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// jvmCode is the class files of the work tree. No other state has classes: the hook leaves
// the code to CI, and jvmGuess stands in for the base branch.
type jvmCode struct {
	linter
	result jvm.Result
	guess  jvmGuess
}

// lintJVM sets out.Code.JVM.
func (l linter) lintJVM(ctx context.Context) ([]evctl.Finding, error) {
	given := l.Evidence.GivenJVM
	isWanted := l.Policy.Config.Lint.JVM.Enabled || l.isPlainLint() || given.HasFindings()
	switch {
	case !isWanted || !l.needsCode():
		return nil, nil
	case given != nil:
		return l.takeJVM(ctx, given), nil
	}
	return l.lintPlatform(ctx, &jvmCode{linter: l})
}

func (c *jvmCode) isPresent() bool {
	return slices.ContainsFunc(ownFiles(c.Change.Unignored), jvm.IsBuildFile)
}

func (c *jvmCode) whySkipped(ctx context.Context) string {
	switch {
	case c.Change.Staged:
		return "Java and Kotlin are left to CI"
	case c.isNarrowed() && !c.Change.Touches(isJVMInput) && !c.changesPayloads(ctx):
		return "no Java or Kotlin code changed"
	}
	return ""
}

func (c *jvmCode) read(ctx context.Context) (*analysis, error) {
	a, result, err := analyseJVM(ctx, c.Policy.Config, c.Change)
	if err != nil || len(result.Modules) == 0 {
		return nil, err
	}
	a.checkExceptions(c.Policy.Exceptions)
	c.result, c.guess = result, newJVMGuess(c.Change)
	c.out.Code.JVM = check.Sources{
		Findings: slices.Clone(a.findings),
		Base:     finding.Filter(a.findings, c.guess.hasFinding),
		Files:    slices.Concat(result.Analysed, result.Unanalysed),
		Outboxes: provedOutboxes(result),
		Extended: result.Extended,
		Partial:  len(result.Unanalysed) > 0,
	}
	return a, nil
}

func (c *jvmCode) prepareReport(ctx context.Context, a *analysis) error {
	if err := c.checkJVMPayloads(ctx, a, c.result, c.guess); err != nil {
		return err
	}
	c.recordJVM(a, c.result)
	if c.isNarrowed() {
		c.narrowJVM(a, &c.result)
	}
	c.countJVM(c.result)
	c.noteShortSinks()
	return nil
}

func isJVMInput(file string) bool { return jvm.IsSource(file) || jvm.IsBuildFile(file) }

func analyseJVM(ctx context.Context, cfg *config.Config, c *change.Change) (*analysis, jvm.Result, error) {
	a, settings := &analysis{config: cfg}, cfg.Lint.JVM
	result, err := jvm.Run(ctx, jvm.Options{
		Root: cfg.Root, Classes: settings.Classes, Jars: settings.Jars, Skips: settings.Excludes, Excludes: cfg.Lint.Excludes,
		Sinks: cfg.Lint.Sinks, Confidence: a.options(".").Confidence, Required: settings.Enabled,
		Changed: slices.Sorted(maps.Keys(c.Paths)), Former: c.Ancestor.Files,
	})
	a.findings, a.safe, a.directives = result.Findings, result.Safe, result.Directives
	for i, f := range a.findings {
		if result.Extended[f.ID()] {
			a.findings[i] = capExtended(cfg, f)
		}
	}
	for _, i := range result.Unused {
		match := cfg.Lint.Sinks[i].Match
		if isPythonSink(cfg, match) {
			continue
		}
		f := lintrules.Incomplete.At(cfg.Position("lint", "sinks", i), "no Java or Kotlin code calls %s", match)
		f.Subject, f.Confidence = match, link.High.String()
		f.Remedy = "write the package, the class or interface that the code calls, and the method"
		a.findings = append(a.findings, f)
	}
	return a, result, err
}

// capExtended makes an error a warning unless lint.jvm.strict is set. It is for the findings of JVM code
// that need an extended fact or rule, which must not fail the check of a repository that upgrades evctl.
func capExtended(cfg *config.Config, f evctl.Finding) evctl.Finding {
	if cfg.Lint.JVM.Strict || f.Severity != evctl.Error {
		return f
	}
	f.Severity = evctl.Warning
	f.Remedy = strings.TrimPrefix(f.Remedy+"; lint.jvm.strict gives this finding its rule's severity", "; ")
	return f
}

// narrowJVM keeps what the change answers for. What was not read counts if it is in a changed module, or in none.
func (l linter) narrowJVM(a *analysis, result *jvm.Result) {
	moduleOf := func(file string) string {
		module := change.Nearest(file, func(folder string) bool { return slices.Contains(result.Modules, folder) })
		if !slices.Contains(result.Modules, module) {
			return ""
		}
		return module
	}
	touched := map[string]bool{"": true}
	for file := range l.Change.Paths {
		touched[moduleOf(file)] = touched[moduleOf(file)] || isJVMInput(file)
	}
	isOwnGap := func(f evctl.Finding) bool {
		return isGap(f) && touched[moduleOf(f.Position.File)] && !slices.Contains(result.Unbuilt, f.Position.File)
	}
	gaps := finding.Filter(a.findings, isOwnGap)
	a.findings = append(gaps, notOnBase(slices.DeleteFunc(a.findings, isOwnGap), l.out.Code.JVM.Base)...)
	a.safe = slices.DeleteFunc(a.safe, func(s link.Answer) bool { return !l.Change.Paths[s.Position.File] })
	isElsewhere := func(file string) bool { return !touched[moduleOf(file)] }
	result.Analysed = slices.DeleteFunc(result.Analysed, isElsewhere)
	result.Unanalysed = slices.DeleteFunc(result.Unanalysed, isElsewhere)
	result.Uncompiled = slices.DeleteFunc(result.Uncompiled, isElsewhere)
}

// jvmScope names what lint finds in Go code only.
const jvmScope = "in Java and Kotlin, lint does not check deduplication, consumers' payloads, the origin of keys, retries or locks"

func (l linter) countJVM(result jvm.Result) {
	l.countSources(len(result.Analysed), len(result.Unanalysed), jvmScope)
	if len(result.Uncompiled) > 0 {
		l.out.Notef("has no fresh class and was not analysed; compile first: %s", listed(result.Uncompiled))
	}
	if len(result.Unbuilt) > 0 {
		l.out.NoteUpkeep("has no class and was not analysed; compile first, or use lint.exclude: " + listed(result.Unbuilt))
	}
	isUncompiled := func(file string) bool {
		return slices.Contains(result.Uncompiled, file) || slices.Contains(result.Unbuilt, file)
	}
	if unread := slices.DeleteFunc(slices.Clone(result.Unanalysed), isUncompiled); len(unread) > 0 {
		l.out.Notef("could not be read and was not analysed: %s", listed(unread))
	}
}

// noteShortSinks names the sinks that give a class without its package. A finding could fail a check that such a sink has always passed.
func (l linter) noteShortSinks() {
	startsWithClass := regexp.MustCompile(`^([A-Z][\w$]*\.)+\w+$`)
	for _, sink := range l.Policy.Config.Lint.Sinks {
		if startsWithClass.MatchString(sink.Match) {
			l.out.Notef("%s in lint.sinks matches nothing: put the package before the class", sink.Match)
		}
	}
}

// provedOutboxes returns the files that write an outbox in the transaction of their state, or nil if any code was not analysed.
func provedOutboxes(result jvm.Result) (files []string) {
	if len(result.Unanalysed) > 0 || slices.ContainsFunc(result.Findings, isGap) {
		return nil
	}
	for _, a := range result.Safe {
		if a.Question == link.OutboxQuestion {
			files = append(files, a.Position.File)
		}
	}
	return files
}

// withoutExtended drops the extended findings, which fail a service's clauses only with lint.jvm.strict.
// If one of them is or may be a dual write, the outboxes prove nothing, and are dropped too.
func withoutExtended(code check.Sources) check.Sources {
	atomicityRules := []string{lintrules.DualWrite.ID, lintrules.PublishInTx.ID, lintrules.OutboxWrongHandle.ID, lintrules.Undecided.ID}
	var kept []evctl.Finding
	for _, f := range code.Findings {
		if !code.Extended[f.ID()] {
			kept = append(kept, f)
		} else if slices.Contains(atomicityRules, f.Rule) && !f.Waived() {
			code.Outboxes = nil
		}
	}
	code.Findings = kept
	return code
}
