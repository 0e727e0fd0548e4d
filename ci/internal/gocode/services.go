package gocode

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/published"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/rfc/input"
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
		files, err := services.Files(l.Policy.Config, l.Change.Head.Files)
		if err != nil {
			return false, err
		}
		folders := l.codeFolders(files, l.Change.Head.Files)
		read := []string{}
		for _, one := range judged {
			read = append(read, modulesOf(folders[one.File], l.Change.Head.Files, modules)...)
		}
		if unread, err = l.unaffected(ctx, modules, read); err != nil {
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

// isHook reports whether an analysis is the hook's, which has few builds and a small budget for proofs.
// The base branch gets the same limits through Scope.Code, so that the findings can be compared.
func (l linter) isHook(a *analysis) bool {
	return l.Change.Staged && a.changed != nil && !l.Policy.ConfigChanged
}

// focusOfServices returns the code that the RFC's rules read, also for a contract that only the base branch has.
// It returns all code if that code is not known: under the base branch's configuration, and for a changed contract,
// whose service may have moved.
func (l linter) focusOfServices() *lint.Focus {
	focus := &lint.Focus{}
	if !l.Scope.Has(check.Services) || !l.Scope.Rules.Family("rfc") && !l.Scope.Rules.Family("contract") {
		return focus
	}
	sides := []fs.FS{l.Change.Head.Files}
	if l.Change.HasBase() {
		sides = append(sides, l.Change.Base.Files)
	}
	for _, side := range sides {
		files, err := services.Files(l.Policy.Config, side)
		if err != nil || l.Policy.ConfigChanged || l.changesAny(files) {
			return &lint.Focus{Below: []string{"."}}
		}
		focus.Below = change.Union(focus.Below, slices.Collect(maps.Values(l.codeFolders(files, side))))
	}
	return focus
}

func (l linter) changesAny(files []string) bool {
	return slices.ContainsFunc(files, func(file string) bool { return l.Change.Paths[file] })
}

// codeFolders returns, for each of the contracts of one side, a folder that holds all code of the service.
// If a contract changes, the check mixes the contracts of both sides, and a service may get its whole module.
func (l linter) codeFolders(contractFiles []string, files fs.FS) map[string]string {
	folders := map[string]string{}
	for _, file := range contractFiles {
		folders[file] = "."
	}
	declared, _, _ := contracts.Declared(files, contractFiles) // the check of services reports an error
	layout := input.Layout{}
	for _, c := range declared {
		layout.Add(path.Dir(c.File))
	}
	mixed := l.changesAny(contractFiles)
	leadsUp := func(pattern string) bool { return !fs.ValidPath(path.Clean(pattern)) }
	for _, c := range declared {
		switch {
		case slices.ContainsFunc(c.Spec.Retries.Go.Packages, leadsUp):
		case mixed:
			folders[c.File] = RootOf(files, c.File)
		default:
			folders[c.File], _ = layout.CodeFolder(files, path.Dir(c.File))
		}
	}
	return folders
}

// AnalyseAll analyses the code of the work tree for the RFC's rules; nil if there is none.
// A published result takes the place of the analysis of JVM code.
func AnalyseAll(ctx context.Context, cfg *config.Config, files fs.FS, given *published.JVM) (*service.Lint, error) {
	goCode, err := analyseGo(ctx, cfg, files)
	if err != nil {
		return nil, err
	}
	code := check.Code{Lint: goCode}
	switch {
	case given.HasFindings(), given != nil && cfg.Lint.JVM.Enabled:
		code.JVM = codeOf(given)
	case cfg.Lint.JVM.Enabled:
		a, result, err := analyseJVM(ctx, cfg, &change.Change{})
		if err != nil {
			return nil, err
		}
		code.JVM = check.Sources{Findings: a.findings, Extended: result.Extended, Outboxes: provedOutboxes(result)}
	}
	if files = git.WithoutIgnored(ctx, cfg.Root, files); cfg.Lint.Python.Enabled || codefacts.HasPythonService(files) {
		a, _, err := analysePython(ctx, cfg, files)
		if err != nil {
			return nil, err
		}
		code.Python.Findings = a.findings
	}
	return joinLanguages(cfg, code), nil
}

// ForServices returns what a check has found in code of any language, or nil.
func ForServices(out *check.Result) *service.Lint {
	return joinLanguages(out.Input.Policy.Config, out.Code)
}

// joinLanguages adds the results of the other languages to the analysis of Go code, which may be nil.
// The folders stay those of Go: the absence of findings alone passes no clause.
func joinLanguages(cfg *config.Config, code check.Code) *service.Lint {
	if !cfg.Lint.JVM.Strict {
		code.JVM = withoutExtended(code.JVM)
	}
	var unenforced []evctl.Position
	if !cfg.Lint.Python.Enabled {
		unenforced, code.Python.Findings = dualWrites(code.Python.Findings), nil
	}
	found := slices.DeleteFunc(slices.Concat(code.JVM.Findings, code.Python.Findings), isGap)
	if len(found)+len(code.JVM.Outboxes)+len(unenforced) == 0 {
		return code.Lint
	}
	var all service.Lint
	if code.Lint != nil {
		all = *code.Lint
	}
	all.Findings = slices.Concat(all.Findings, found)
	facts := codefacts.Open(all.Facts)
	facts.JVMOutboxes, facts.Unenforced = code.JVM.Outboxes, unenforced
	all.Facts = codefacts.Seal(facts)
	return &all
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

// modulesOf returns the go.mod files of the modules that may hold code at or below a folder.
func modulesOf(folder string, files fs.FS, modules []string) (out []string) {
	root := RootOf(files, path.Join(folder, "go.mod"))
	for _, module := range modules {
		if module == root || change.IsBelow(module, folder) {
			out = append(out, path.Join(module, "go.mod"))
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
