package gocode

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/lint"
)

// ReachesServices reports whether the RFC's rules have or can get an analysis of the Go code.
func ReachesServices(in *check.Input, out *check.Result) bool {
	return out.Code.Lint != nil || analysesWithoutLint(in)
}

// analysesWithoutLint reports whether the RFC's rules get an analysis although lint made none.
// A hook leaves the choice to lint.
func analysesWithoutLint(in *check.Input) bool {
	selected := in.Scope.Rules
	leftToLint := in.Scope.FixedModules || in.Change.Staged && selected.Family("lint")
	return !leftToLint && selected.Family("rfc") && !slices.Contains(selected.Skip, "lint")
}

// AnalyseForServices analyses the code of the services that lint has not analysed, and reports whether
// there is a new result. Lint's findings are not reported. If lint is selected, the change does not touch
// that code, and so does not answer for an analysis that fails.
func AnalyseForServices(ctx context.Context, in *check.Input, out *check.Result, judged []contracts.Service) (bool, error) {
	l := linter{in, out}
	starts := out.Code.Lint == nil && analysesWithoutLint(in)
	extends := out.Code.Lint != nil && len(out.Code.Unread) > 0 && !in.Scope.FixedModules
	if len(judged) == 0 || !starts && !extends {
		return false, nil
	}
	modules, err := l.modules()
	if err != nil || len(modules) == 0 {
		return false, err
	}
	var unread []string
	if !l.Scope.All {
		var files []string
		for _, one := range judged {
			files = append(files, one.File)
		}
		if unread, err = l.unaffected(ctx, modules, modulesOf(files, l.Change.Head.Files, modules)); err != nil {
			return false, err
		}
	}
	if extends {
		unread = slices.DeleteFunc(unread, func(module string) bool { return !slices.Contains(l.out.Code.Unread, module) })
		if len(unread) == len(l.out.Code.Unread) {
			return false, nil
		}
	}
	l.out.Code.Unread = unread
	a := &analysis{}
	if err := l.analyse(ctx, modules, a); err != nil || a.packages == 0 && l.Scope.Rules.Family("lint") {
		return false, err
	}
	l.out.Code.Lint = a.forServices()
	return true, nil
}

// narrowProofs limits an analysis to the findings that the check reports. The RFC's rules read all findings and
// facts of a module with a contract, also with one that only the base branch or its configuration has.
func (l linter) narrowProofs(a *analysis, modules []string) {
	if l.Scope.Has(check.Services) && (l.Scope.Rules.Family("rfc") || l.Scope.Rules.Family("contract")) {
		sides := []fs.FS{l.Change.Head.Files}
		if l.Change.HasBase() {
			sides = append(sides, l.Change.Base.Files)
		}
		for _, side := range sides {
			files, err := services.Files(l.Policy.Config, side)
			if err != nil || l.Policy.ConfigChanged {
				return
			}
			a.ofServices = append(a.ofServices, modulesOf(files, side, modules)...)
		}
	}
	reportsAll := a.changed == nil && l.Scope.Folders == nil
	a.focus = &lint.Focus{All: reportsAll || len(a.events) > 0, Folders: l.Scope.Folders} // the users of an event are known only later
}

// AnalyseAll analyses the code of the work tree for the RFC's rules; nil if there is none.
func AnalyseAll(ctx context.Context, cfg *config.Config, files fs.FS) (*service.Lint, error) {
	code, err := analyseGo(ctx, cfg, files)
	if err != nil || !cfg.Lint.JVM.Enabled {
		return code, err
	}
	a, _, err := analyseJVM(ctx, cfg)
	return withJVM(code, a.findings), err
}

func analyseGo(ctx context.Context, cfg *config.Config, files fs.FS) (*service.Lint, error) {
	modules, err := Modules(files)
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

// modulesOf returns the go.mod files of the modules that may hold the code of the services with some contracts.
func modulesOf(contractFiles []string, files fs.FS, modules []string) []string {
	out := []string{}
	for _, file := range contractFiles {
		root := RootOf(files, file)
		if c, err := service.Parse(file, discover.Read(files, file)); err != nil ||
			slices.ContainsFunc(c.Spec.Retries.Go.Packages, func(pattern string) bool { return strings.HasPrefix(pattern, "../") }) {
			root = "."
		}
		for _, module := range modules {
			if root == "." || module == root || strings.HasPrefix(module, root+"/") {
				out = append(out, path.Join(module, "go.mod"))
			}
		}
	}
	return out
}

// RootOf returns the module that holds a contract or, where no module does, the contract's folder.
func RootOf(files fs.FS, contract string) string {
	for root := path.Dir(contract); ; root = path.Dir(root) {
		if change.Exists(files, path.Join(root, "go.mod")) {
			return root
		} else if root == path.Dir(root) {
			return path.Dir(contract)
		}
	}
}
