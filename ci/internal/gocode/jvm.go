package gocode

import (
	"context"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/jvm"
	"github.com/evctl/evctl/lint/link"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// lintJVM analyses the class files of the work tree, and sets out.Code.JVM. No other state
// has classes: the hook leaves the code to CI, and jvmGuess stands in for the base branch.
func (l linter) lintJVM(ctx context.Context) ([]evctl.Finding, error) {
	in, out := l.Input, l.out
	reports := in.Scope.Rules.Family("lint")
	given := in.Evidence.GivenJVM
	isWanted := l.asksForJVM() || given.HasFindings()
	switch {
	case !reports && !analysesWithoutLint(in) || !isWanted || in.Change.Head.Commit != "":
		return nil, nil
	case given != nil:
		return l.takeJVM(ctx, given), nil
	case in.Change.Staged || l.isNarrowed() && !in.Change.Touches(isJVMInput) && !l.changesPayloads(ctx):
		l.skipJVM()
		return nil, nil
	}
	a, result, err := analyseJVM(ctx, in.Policy.Config, in.Change)
	if err != nil || len(result.Modules) == 0 {
		return nil, err
	}
	a.checkExceptions(in.Policy.Exceptions)
	guess := newJVMGuess(in.Change)
	out.Code.JVM = check.JVM{
		Findings: slices.Clone(a.findings),
		Base:     finding.Filter(a.findings, guess.hasFinding),
		Files:    slices.Concat(result.Analysed, result.Unanalysed),
		Outboxes: provedOutboxes(result),
		Extended: result.Extended,
		Partial:  len(result.Unanalysed) > 0,
	}
	if !reports {
		return nil, nil
	}
	if err := l.checkJVMPayloads(ctx, a, result, guess); err != nil {
		return nil, err
	}
	l.recordJVM(a, result)
	if l.isNarrowed() {
		l.narrowJVM(a, &result)
	}
	found := l.coverCode(a)
	l.countJVM(result)
	l.noteShortSinks()
	a.answers(out.Families["lint"], found)
	return found, nil
}

// asksForJVM reports whether the configuration asks for JVM code, or the command is lint without patterns of Go packages.
func (l linter) asksForJVM() bool {
	settings := l.Policy.Config.Lint
	return settings.JVM.Enabled || !l.Scope.Has(check.Schemas) && slices.Equal(settings.Packages, []string{"./..."})
}

// isNarrowed reports whether only what the change affects is reported.
func (l linter) isNarrowed() bool { return !l.Scope.All && !l.Policy.LintChanged }

func isJVMInput(file string) bool { return jvm.IsSource(file) || jvm.IsBuildFile(file) }

// skipJVM says why a repository's JVM code is not analysed, unless Go code has a state of its own.
func (l linter) skipJVM() {
	if l.out.Families["lint"].State != report.NotConfigured || !HasJVM(l.Change.Unignored) {
		return
	}
	why := "no Java or Kotlin code changed"
	if l.Change.Staged {
		why = "Java and Kotlin are left to CI"
	}
	l.out.Families.Skipped("lint", report.NotLookedAt, why)
}

// HasJVM reports whether there is a Maven or Gradle build.
func HasJVM(files fs.FS) bool { return slices.ContainsFunc(ownFiles(files), jvm.IsBuildFile) }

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

// isGap reports whether a finding says that code was not analysed.
func isGap(f evctl.Finding) bool {
	return f.Rule == lintrules.Incomplete.ID || f.Rule == lintrules.NotAnalysed.ID
}

// jvmScope names what lint finds in Go code only.
const jvmScope = "in Java and Kotlin, lint does not check deduplication, consumers' payloads, the origin of keys, retries or locks"

func (l linter) countJVM(result jvm.Result) {
	family := l.out.Families["lint"]
	if len(result.Analysed) > 0 {
		note := family.Note
		if family.State != report.LookedAt {
			note = ""
		}
		l.out.Families.Saw("lint", "source-files", len(result.Analysed))
		family.Note = note
		l.out.NoteBackground(jvmScope)
	} else if family.State == report.NotConfigured {
		family.State = report.NotLookedAt
	}
	if len(result.Unanalysed) > 0 {
		family.Counts["unanalysed-files"] += len(result.Unanalysed)
	}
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
func withoutExtended(code check.JVM) check.JVM {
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

// withJVM adds the findings and the outboxes of JVM code to an analysis of Go code, which may be nil.
// The folders stay those of Go: the absence of findings alone passes no clause.
func withJVM(cfg *config.Config, code *service.Lint, jvmCode check.JVM) *service.Lint {
	if !cfg.Lint.JVM.Strict {
		jvmCode = withoutExtended(jvmCode)
	}
	outboxes := jvmCode.Outboxes
	found := finding.Filter(jvmCode.Findings, func(f evctl.Finding) bool { return !isGap(f) })
	if len(found) == 0 && len(outboxes) == 0 {
		return code
	}
	var both service.Lint
	if code != nil {
		both = *code
	}
	both.Findings = slices.Concat(both.Findings, found)
	facts := codefacts.Open(both.Facts)
	facts.JVMOutboxes = outboxes
	both.Facts = codefacts.Seal(facts)
	return &both
}

// ForServices returns what a check has found in code of any language, or nil.
func ForServices(out *check.Result) *service.Lint {
	return withJVM(out.Input.Policy.Config, out.Code.Lint, out.Code.JVM)
}
