package ci

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
)

// Lint judges the Go code of a repository alone. It needs git only for what is
// staged and for what is new.
func Lint(ctx context.Context, o Options) (report.Report, error) {
	cfg, err := load(o)
	if err != nil {
		return report.Report{}, err
	}
	if o.Now.IsZero() {
		o.Now = time.Now()
	}
	o.All, o.Only = !o.Changed, []string{"lint"}
	r := &run{options: o, config: cfg, codeOnly: true}
	if r.selected, err = newSelection(o, Rules()); err != nil {
		return report.Report{}, err
	}
	if r.scope, err = openScope(ctx, cfg, o); err == nil {
		defer r.scope.repo.Close()
	} else if o.Staged || o.New || o.Changed {
		return report.Report{}, err
	} else {
		files := os.DirFS(cfg.Root)
		r.scope = &scope{published: files, ancestor: files, current: files, unignored: files}
	}
	if err := r.readPolicy(); err != nil {
		return report.Report{}, reached(err)
	}
	_, out, err := r.report(ctx)
	return out, reached(err)
}

// checkCode is check for Go code alone.
func (r *run) checkCode(ctx context.Context) (*sides, []evctl.Finding, error) {
	s := &sides{files: r.scope.current, all: r.options.All}
	found, err := r.lintCode(ctx, s)
	other := r.otherLanguages(s)
	switch {
	case err != nil:
	case r.ledger["lint"].State == report.NotConfigured:
		err = r.noModule()
	case r.analysed != nil && r.analysed.Folders == nil && len(found) > 0: // nothing could be analysed
		err = errors.New(found[0].Position.File + ": " + found[0].Message)
	}
	return s, append(found, other...), err
}

// lintCode analyses the Go modules of one side and notes what was looked at.
func (r *run) lintCode(ctx context.Context, s *sides) ([]evctl.Finding, error) {
	if !r.selected.family("lint") {
		return nil, nil
	}
	modules, err := r.modules(s)
	if err != nil {
		return nil, err
	}
	if len(modules) == 0 {
		r.ledger.skipped("lint", report.NotConfigured, "")
		return nil, nil
	}
	files := r.changedFiles(ctx, s)
	a := &analysis{edited: changedCode(files), projectOf: r.projects(ctx, s)}
	var loaded []string // the files whose modules are loaded; nil for all
	if files != nil && !s.all && (r.underBase || r.base == nil || reflect.DeepEqual(r.base.Lint, r.config.Lint)) {
		if a.events, loaded, err = r.eventUsers(ctx, s, files); err != nil {
			return nil, err
		}
		if a.changed, loaded = a.edited, append(loaded, a.edited...); len(loaded) == 0 {
			r.ledger.skipped("lint", report.NotLookedAt, "no Go code changed")
			return nil, nil
		}
	}
	if r.unread, err = r.unaffected(ctx, s, modules, loaded); err != nil {
		return nil, err
	}
	if !s.old && len(r.unread) == len(modules) {
		r.ledger.skipped("lint", report.NotLookedAt, "no analysed Go module holds the changed code")
		return nil, nil
	}
	if err := r.analyse(ctx, s, modules, a); err != nil {
		return nil, err
	}
	if err := r.checkPayloads(ctx, s, a); err != nil {
		return nil, err
	}
	a.checkExceptions(r.waivers.file)
	r.analysed, r.broken = a.forServices(), a.broken
	r.ledger.saw("lint", "packages", a.reported())
	r.ledger.saw("lint", "unresolved-publish-calls", a.publishes)
	r.ledger.saw("lint", "unresolved-write-calls", a.writes)
	a.uncovered(r.ledger["lint"])
	r.ledger["lint"].Note = a.note()
	found := r.coverCode(s, a)
	a.answers(r.ledger["lint"], found)
	return found, nil
}

func (r *run) modules(s *sides) ([]string, error) {
	modules, err := goModules(s.files)
	return withWorkingModule(modules, s.files, r.config.Root, r.options.Dir), err
}

// analyse runs an analysis on the modules of a side that are not in r.unread.
func (r *run) analyse(ctx context.Context, s *sides, modules []string, a *analysis) (err error) {
	a.config, a.unread, a.otherSide = r.config, r.unread, s.old || r.underBase
	if a.overlay, err = r.overlay(ctx, s); err != nil {
		return err
	}
	return a.run(ctx, modules)
}

// analysedCode analyses the Go modules of the work tree for the RFC's rules; nil if there are none.
func analysedCode(ctx context.Context, cfg *config.Config, files fs.FS) (*service.Lint, error) {
	modules, err := goModules(files)
	if err != nil || len(modules) == 0 {
		return nil, err
	}
	a := analysis{config: cfg}
	if err := a.run(ctx, modules); err != nil || a.packages == 0 {
		return nil, err
	}
	return a.forServices(), nil
}

func (a *analysis) forServices() *service.Lint {
	return &service.Lint{Findings: a.findings, Folders: a.folders, Facts: codefacts.Seal(a.facts)}
}

// changedFiles returns the files that the change touches: those of the commit if it is staged.
// Nil means that there is no change to tell.
func (r *run) changedFiles(ctx context.Context, s *sides) map[string]bool {
	changed := map[string]bool{}
	switch {
	case s.old:
		return nil
	case !r.options.Staged:
		maps.Copy(changed, r.scope.changed)
		return changed
	}
	changes, err := r.scope.repo.Changed(ctx, "HEAD", true)
	if err != nil {
		return nil // before the first commit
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
		if isGo(file) && !strings.HasSuffix(file, "_test.go") {
			files = append(files, file)
		}
	}
	slices.Sort(files)
	return files
}

func isModule(file string) bool {
	switch path.Base(file) {
	case "go.mod", "go.sum", "go.work":
		return true
	}
	return false
}

func isGo(file string) bool { return isModule(file) || path.Ext(file) == ".go" }

// overlay returns the Go files in which a side differs from the work tree.
func (r *run) overlay(ctx context.Context, s *sides) (map[string][]byte, error) {
	files, side := map[string]bool{}, s.files
	switch {
	case s.old:
		files, side = r.scope.changed, r.scope.ancestor
	case r.options.Staged:
		for _, staged := range []bool{true, false} {
			changes, err := r.scope.repo.Changed(ctx, "HEAD", staged)
			if err != nil {
				return nil, nil // before the first commit
			}
			for _, c := range changes {
				files[c.Path] = true
			}
		}
	}
	overlay := map[string][]byte{}
	for file := range files {
		if !isGo(file) {
			continue
		}
		text, err := fs.ReadFile(side, file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		overlay[filepath.Join(r.config.Root, filepath.FromSlash(file))] = text
	}
	return overlay, nil
}
