package stricter

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/engine"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/contracts"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/registry/dir"
)

// A heldContract is a contract of the base branch that a change deletes, hides or weakens
// without an approved exception. The change is checked under it all the same.
type heldContract struct {
	was, now *service.Contract // now is nil if the service has no contract any more
	inputs   []string          // the files and folders that it names on the base branch
	verdicts []verdict.Verdict // on the base branch
}

// checkUnderContracts adds to base the failures that the change has under the held contracts,
// and that neither the base branch nor the two results have.
func checkUnderContracts(ctx context.Context, e *engine.Engine, own, base *check.Result) error {
	selected := own.Input.Scope.Rules
	if !selected.Family("rfc") {
		return nil
	}
	held, err := heldContracts(ctx, base.Input)
	if err != nil || len(held) == 0 {
		return err
	}
	scope := check.Scope{Parts: check.Services, Rules: selected, Requested: own.Input.Scope.Requested, Code: base.Code}
	if base.Code.Lint == nil {
		scope.Code = own.Code
	}
	in, err := putBack(base.Input, scope, held)
	if err != nil {
		return err
	}
	result, err := e.CheckInput(ctx, in)
	if err != nil {
		return err
	}

	forbidding := func(f evctl.Finding) int {
		return slices.IndexFunc(held, func(h heldContract) bool { return h.forbids(f) })
	}
	known := match.NewIndex(slices.Concat(own.Findings, base.Findings))
	found := finding.Filter(in.Grade(result.Findings), func(f evctl.Finding) bool {
		_, repeated := known.Take(f)
		return !repeated && forbidding(f) >= 0
	})
	if len(found) == 0 {
		return nil
	}
	old, err := result.BaseFindings(ctx, found)
	if err != nil {
		return err
	}
	inherited := match.NewIndex(old)
	for _, f := range found {
		if _, has := inherited.Take(f); has {
			continue
		}
		contract := evctl.Position{File: held[forbidding(f)].was.File}
		if f.Position.File == contract.File {
			f.Position = contract // the lines are those of the base branch
		}
		f.Related = append(slices.Clip(f.Related), evctl.Related{Position: contract, Message: "the base branch's contract still applies to this change"})
		base.Findings = append(base.Findings, f)
		base.Families[finding.Family(f)] = result.Families[finding.Family(f)]
	}
	return nil
}

// forbids reports whether a finding is a failure of the contract's service, or an input that
// hides one. An operation that the change both adds and declares has no earlier contract.
func (h heldContract) forbids(f evctl.Finding) bool {
	fails := match.IsFailure(f) || f.Rule == contractrules.FileInvalid.ID
	if !fails || f.Waived() || f.Subject != h.was.Metadata.Name {
		return false
	}
	if h.now == nil {
		return true
	}
	names := append([]string{f.Path}, f.FormerPaths...)
	declared := slices.ContainsFunc(names, func(name string) bool { _, has := h.now.Spec.Operations[name]; return has })
	return !declared || slices.ContainsFunc(h.verdicts, func(v verdict.Verdict) bool {
		return slices.Contains(names, v.Item) || v.SharedID != "" && slices.Contains(names, v.SharedID)
	})
}

// heldContracts leaves out the services that the change removes.
func heldContracts(ctx context.Context, in *check.Input) (held []heldContract, err error) {
	var sides [2][]*service.Contract
	for i, side := range []fs.FS{in.Change.Base.Files, in.Change.Head.Files} {
		files, err := services.Files(in.Policy.Config, side)
		if err != nil {
			return nil, err
		}
		if sides[i], _, err = contracts.Declared(side, files); err != nil {
			return nil, err
		}
	}
	byFile := map[string]*heldContract{}
	for _, was := range sides[0] {
		now, weakened := policy.Weakenings(in.Change, was, sides[1])
		if !waivesAll(in, weakened) {
			byFile[was.File] = &heldContract{was: was, now: now}
		}
	}
	if len(byFile) == 0 {
		return nil, nil
	}
	result, err := services.Check(ctx, in.Policy.Config, in.Change.Base.Files, nil, contracts.Options{
		Now: in.Now, Cache: in.Cache,
		Touched: func(files []string) bool {
			h := byFile[files[0]]
			if h != nil {
				h.inputs = slices.DeleteFunc(slices.Clone(files), func(file string) bool {
					return in.Policy.IsPolicyFile(file) || !change.Exists(in.Change.Base.Files, file)
				})
			}
			return h != nil
		},
	})
	for _, s := range result.Services {
		h := byFile[s.File]
		h.verdicts = s.Verdicts
		if h.now != nil || !removesService(in.Change, *h) {
			held = append(held, *h)
		}
	}
	return held, err
}

// waivesAll reports whether each finding has an approved exception.
func waivesAll(in *check.Input, found []evctl.Finding) bool {
	if in.Policy.Exceptions != nil && len(found) > 0 {
		found = in.Policy.Exceptions.Apply(found, in.Policy.ExceptionRun)[:len(found)]
	}
	return !slices.ContainsFunc(found, func(f evctl.Finding) bool { return !f.Waived() })
}

// putBack returns the input of a check in which the change keeps the held contracts, and the
// inputs and schemas that it deletes.
func putBack(base *check.Input, scope check.Scope, held []heldContract) (*check.Input, error) {
	c := base.Change
	files := change.NewOverlay(c.Head.Files, c.Base.Files)
	scope.MovedInputs = map[string]string{}
	var globs []string
	for _, h := range held {
		moved := movedInputs(c, h)
		maps.Copy(scope.MovedInputs, moved)
		globs = append(globs, escapeGlob(h.was.File))
		for _, file := range h.filesToRestore(c, moved) {
			files.Take(file)
		}
	}
	p := base.Policy.WithConfig(func(cfg *config.Config) { cfg.Contracts = change.Union(cfg.Contracts, globs) })
	in := &check.Input{Tools: base.Tools, Change: c.WithHead(files), Policy: p, Scope: scope, Registries: base.Registries}

	deleted := deletedSchemas(c, base.Registries.Ancestor)
	if len(deleted) == 0 {
		return in, nil
	}
	for _, file := range deleted {
		files.Take(file)
	}
	head, err := dir.Open(files, in.Registries.Layout)
	if err != nil {
		return nil, err
	}
	in.Registries.Pair().AddLater(head)
	in.Registries.Head, in.Registries.WithSubmodules = head, nil
	return in, nil
}

// filesToRestore returns the files of the contract on both sides, and its deleted inputs.
func (h heldContract) filesToRestore(c *change.Change, moved map[string]string) []string {
	files := []string{h.was.File}
	if h.now != nil {
		files = append(files, h.now.File)
	}
	for _, input := range h.inputs {
		// A file that is deleted from a named folder, such as a migration, is part of the change.
		inFolder := slices.ContainsFunc(h.inputs, func(folder string) bool {
			return folder != input && change.IsBelow(input, folder) && c.Keeps(folder)
		})
		deleted := c.Paths[input] && !c.Keeps(input) && moved[input] == ""
		if deleted && !inFolder {
			files = append(files, input)
		}
	}
	return files
}

// deletedSchemas returns the files of subjects that a change deletes. ancestor may be nil.
func deletedSchemas(c *change.Change, ancestor *dir.Registry) (files []string) {
	if ancestor == nil {
		return nil
	}
	for file := range c.Paths {
		_, inSubject := ancestor.SubjectOf(file)
		if inSubject && c.Moves[file] == "" && !c.Keeps(file) {
			files = append(files, file)
		}
	}
	return files
}

// escapeGlob returns the glob that matches one file.
func escapeGlob(file string) string {
	return strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "{", `\{`).Replace(path.Clean(file))
}
