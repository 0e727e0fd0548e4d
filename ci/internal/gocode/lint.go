// Package gocode runs lint on the Go modules that a change affects, and compares the types of
// their payloads with schemas. Lint runs once for each module, and the check of services gets
// the result as an input. It also runs lint on Java, Kotlin and Python code.
package gocode

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/usage"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// A linter analyses the code of one check.
type linter struct {
	*check.Input
	out *check.Result
}

// lintGo analyses the Go modules that are in scope.
func (l linter) lintGo(ctx context.Context) ([]evctl.Finding, error) {
	if !l.Scope.Rules.Family("lint") {
		return nil, nil
	}
	modules, err := l.modules()
	if err != nil {
		return nil, err
	}
	if len(modules) == 0 {
		l.out.Families.Skipped("lint", report.NotConfigured, "")
		return nil, nil
	}
	files := l.changedFiles(ctx)
	a := &analysis{edited: changedCode(files), projectOf: l.projects(ctx)}
	var loaded []string // the files whose modules are loaded; nil for all
	if files != nil && !l.Scope.All && !l.Policy.LintChanged {
		if a.events, loaded, err = l.eventUsers(ctx, files); err != nil {
			return nil, err
		}
		a.changed = a.edited
		loaded = append(loaded, a.edited...)
		if len(loaded) == 0 {
			l.out.Families.Skipped("lint", report.NotLookedAt, "no Go code changed")
			return nil, nil
		}
	}
	if !l.Scope.FixedModules {
		if l.out.Code.Unread, err = l.unaffected(ctx, modules, loaded); err != nil {
			return nil, err
		}
		if len(l.out.Code.Unread) == len(modules) {
			l.out.Families.Skipped("lint", report.NotLookedAt, "no analysed Go module holds the changed code")
			return nil, nil
		}
	}
	if l.checksNextCommit() && mayDeferGo() {
		l.out.Families.Skipped("lint", report.NotLookedAt, "no go command in PATH")
		l.out.Incomplete = "no go command in PATH, so the pull request will lint the Go code"
		return nil, nil
	}
	if l.isHook(a) {
		l.out.Code.Quick, l.out.Code.BuildsFor = true, a.edited
	}
	if err := l.analyse(ctx, modules, a); err != nil {
		return nil, err
	}
	if err := l.checkPayloads(ctx, a); err != nil {
		return nil, err
	}
	if l.out.Code.FirstSchemas, err = l.firstSchemas(ctx, a); err != nil {
		return nil, err
	}
	if a.caused, err = l.causedElsewhere(ctx, a); err != nil {
		return nil, err
	}
	a.checkExceptions(l.Policy.Exceptions)
	l.out.Code.Lint, l.out.Code.Broken = a.forServices(), a.broken
	l.out.Families.Saw("lint", "packages", a.reported())
	l.out.Families.Saw("lint", "unresolved-publish-calls", a.publishes)
	l.out.Families.Saw("lint", "unresolved-write-calls", a.writes)
	a.uncovered(l.out.Families["lint"])
	l.out.Families["lint"].Note = a.note()
	if a.packages == 0 && slices.ContainsFunc(a.findings, finding.BlocksAnalysis) {
		l.out.Families.Skipped("lint", report.NotLookedAt, "no Go module could be analysed")
	}
	found := l.coverCode(a)
	a.answers(l.out.Families["lint"], found)
	return found, nil
}

// checksNextCommit reports whether the run is evctl check --staged, and neither evctl lint nor a check of everything.
func (l linter) checksNextCommit() bool {
	return l.Change.Staged && !l.Scope.All && l.Scope.Has(check.Schemas)
}

func (l linter) modules() ([]string, error) {
	modules, err := Modules(l.Change.Head.Files)
	return withWorkingModule(modules, l.Change.Head.Files, l.Policy.Config.Root, l.WorkDir), err
}

// analyse runs an analysis on the modules that are not left out.
func (l linter) analyse(ctx context.Context, modules []string, a *analysis) (err error) {
	a.config = l.Policy.Config
	a.allMessages = l.ListTypes || l.mayLoseNames(a)
	a.unread = l.out.Code.Unread
	a.buildsFor = l.out.Code.BuildsFor
	a.focus = l.focusOfServices()
	a.focus.Folders, a.focus.Quick = l.Scope.Folders, l.out.Code.Quick
	a.mayMatchNothing = !l.Scope.Has(check.Paths)
	a.allSinks = l.Scope.Has(check.Schemas) || l.Scope.FixedModules
	if a.overlay, err = l.overlay(ctx); err != nil {
		return err
	}
	err = a.run(ctx, modules)
	l.noteUnfinished(a)
	l.noteFailures(a)
	return err
}

// changedFiles returns the files that the change touches: those of the commit if it is staged.
// Nil means that there is no change to tell.
func (l linter) changedFiles(ctx context.Context) map[string]bool {
	if !l.Change.Staged {
		return l.Change.Paths
	}
	changed := map[string]bool{}
	changes, err := l.Change.Repo.Changed(ctx, "HEAD", true)
	if err != nil {
		return nil // before the first commit
	}
	if len(changes) == 0 && l.checksNextCommit() {
		return l.Change.Paths // the whole branch, as for schemas
	}
	for _, c := range changes {
		changed[c.Path] = true
		changed[c.Old] = c.Old != ""
	}
	return changed
}

// changedCode returns the Go and module files among the changed ones, tests apart, sorted.
func changedCode(changed map[string]bool) []string {
	files := []string{}
	for file := range changed {
		if change.IsGo(file) && !strings.HasSuffix(file, "_test.go") {
			files = append(files, file)
		}
	}
	slices.Sort(files)
	return files
}

// overlay returns the Go files in which the checked files differ from the work tree.
func (l linter) overlay(ctx context.Context) (map[string][]byte, error) {
	files, side := l.Change.OffDisk(ctx)
	overlay := map[string][]byte{}
	for file := range files {
		if !change.IsGo(file) {
			continue
		}
		text, err := fs.ReadFile(side, file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		overlay[filepath.Join(l.Policy.Config.Root, filepath.FromSlash(file))] = text
	}
	return overlay, nil
}

// RequireCode refuses a check of Go code alone that could analyse nothing.
func RequireCode(result *check.Result) error {
	if result.Families["lint"].State == report.NotConfigured {
		return linter{Input: result.Input}.noModule()
	}
	analysed := result.Code.Lint
	aboutGo := finding.Filter(result.Findings, func(f evctl.Finding) bool { return f.Rule != lintrules.NotAnalysed.ID })
	if analysed != nil && analysed.Folders == nil && len(aboutGo) > 0 && result.Code.JVM.Files == nil && result.Code.Python.Files == nil {
		cause := aboutGo[0]
		return errors.New(cause.Position.File + ": " + cause.Message)
	}
	return nil
}

// noModule says that there is nothing for lint to read.
func (l linter) noModule() error {
	hint := "lint reads Go modules, Python, and the Java and Kotlin of Maven and Gradle builds; evctl check covers schemas and contracts in any language"
	if slices.ContainsFunc(ownFiles(l.Change.Unignored), func(file string) bool { return path.Ext(file) == ".go" }) {
		hint = "create one with go mod init"
	}
	return usage.Wrap(fmt.Errorf("no Go module below %s", l.Policy.Config.Root), hint)
}
