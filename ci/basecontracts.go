package ci

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/registry/dir"
)

// A heldContract is a contract of the base branch that a change deletes, hides or weakens
// without an approved exception. The change is checked under it all the same.
type heldContract struct {
	was, now *service.Contract // now is nil if the service has no contract any more
	inputs   []string          // the files and folders that it names on the base branch
	verdicts []verdict.Verdict // on the base branch
}

// addBaseContracts adds the failures that the change has under the held contracts, and that
// neither the base branch nor the change's own findings have.
func (p *basePass) addBaseContracts(ctx context.Context, r *run, own []evctl.Finding) error {
	if r.codeOnly || !r.selected.family("rfc") {
		return nil
	}
	third := *p.run
	third.selected, third.ledger, third.coverage = r.selected, newLedger(r.selected), newCoverage()
	if third.analysed == nil {
		third.analysed, third.unread = r.analysed, r.unread
	}
	held, err := third.heldContracts(ctx)
	if err != nil || len(held) == 0 {
		return err
	}
	s, err := third.putBack(p.sides, held)
	if err != nil {
		return err
	}
	found, err := third.services(ctx, s)
	if err != nil {
		return err
	}
	known := newFindingIndex(slices.Concat(own, p.found))
	found = slices.DeleteFunc(third.severities(third.wanted(found)), func(f evctl.Finding) bool {
		_, twice := known.take(f)
		return twice || !slices.ContainsFunc(held, func(h heldContract) bool { return h.forbids(f) })
	})
	if len(found) == 0 {
		return nil
	}
	old, err := third.baseFindings(ctx, s, r.scope.published, found)
	if err != nil {
		return err
	}
	inherited := newFindingIndex(old)
	for _, f := range found {
		if _, has := inherited.take(f); has {
			continue
		}
		file := held[slices.IndexFunc(held, func(h heldContract) bool { return h.forbids(f) })].was.File
		if f.Position.File == file {
			f.Position = evctl.Position{File: file} // the lines are those of the base branch
		}
		f.Related = append(slices.Clip(f.Related), evctl.Related{
			Position: evctl.Position{File: file}, Message: "the base branch's contract still applies to this change",
		})
		p.found, p.run.ledger[familyOf(f)] = append(p.found, f), third.ledger[familyOf(f)]
	}
	return nil
}

// forbids reports whether a finding is a failure of the contract's service, or an input that
// hides one. An operation that the change both adds and declares has no earlier contract.
func (h heldContract) forbids(f evctl.Finding) bool {
	if f.Subject != h.was.Metadata.Name || f.Waived() || !isFailure(f) && f.Rule != contractrules.FileInvalid.ID {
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
func (r *run) heldContracts(ctx context.Context) (held []heldContract, err error) {
	var sides [2][]*service.Contract
	for i, side := range []fs.FS{r.scope.published, r.scope.current} {
		files, err := services.Files(r.config, side)
		if err != nil {
			return nil, err
		}
		if sides[i], _, err = contracts.Declared(side, files); err != nil {
			return nil, err
		}
	}
	byFile := map[string]*heldContract{}
	for _, was := range sides[0] {
		if w := weakeningOf(was, sides[1]); !r.waivesAll(w.found) {
			byFile[was.File] = &heldContract{was: was, now: w.now}
		}
	}
	if len(byFile) == 0 {
		return nil, nil
	}
	result, err := services.Check(ctx, r.config, r.scope.published, nil, contracts.Options{
		Now: r.options.Now, Cache: r.options.Cache,
		Touched: func(files []string) bool {
			h := byFile[files[0]]
			if h != nil {
				h.inputs = slices.DeleteFunc(slices.Clone(files), func(file string) bool {
					return r.isPolicyFile(file) || !exists(r.scope.published, file)
				})
			}
			return h != nil
		},
	})
	for _, s := range result.Services {
		h := byFile[s.File]
		if h.verdicts = s.Verdicts; h.now != nil || !r.scope.removesService(*h) {
			held = append(held, *h)
		}
	}
	return held, err
}

// waivesAll reports whether each finding has an approved exception.
func (r *run) waivesAll(found []evctl.Finding) bool {
	if r.waivers.file != nil && len(found) > 0 {
		found = r.waivers.file.Apply(found, r.waivers.run)[:len(found)]
	}
	return !slices.ContainsFunc(found, func(f evctl.Finding) bool { return !f.Waived() })
}

// putBack returns the change's files with the held contracts, and with the inputs and
// schemas that the change deletes. It makes the run find these contracts.
func (r *run) putBack(own *sides, held []heldContract) (*sides, error) {
	s, config := *own, *r.config
	files := newMerged(r.scope.current, r.scope.published)
	s.files, s.all, s.relocated = files, false, map[string]string{}
	for _, h := range held {
		files.take(h.was.File)
		if h.now != nil {
			files.take(h.now.File)
		}
		config.Contracts = union(config.Contracts, []string{escapeGlob(h.was.File)})
		moved := r.scope.movedInputs(h)
		maps.Copy(s.relocated, moved)
		for _, input := range h.inputs {
			// A file that is deleted from a named folder, such as a migration, is part of the change.
			inFolder := slices.ContainsFunc(h.inputs, func(folder string) bool {
				return folder != input && isBelow(input, folder) && r.scope.keeps(folder)
			})
			if r.scope.changed[input] && !r.scope.keeps(input) && moved[input] == "" && !inFolder {
				files.take(input)
			}
		}
	}
	r.config = &config
	if s.base == nil {
		return &s, nil
	}
	moves, restored := r.scope.moves(), false
	for file := range r.scope.changed {
		if _, ok := s.base.SubjectOf(file); ok && moves[file] == "" && !r.scope.keeps(file) {
			files.take(file)
			restored = true
		}
	}
	if restored {
		current, err := dir.Open(files, layoutOf(r.config))
		if err != nil {
			return nil, err
		}
		current.Continue(s.git)
		s.current = current
	}
	return &s, nil
}

// escapeGlob returns the glob that matches one file.
func escapeGlob(file string) string {
	return strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "{", `\{`).Replace(path.Clean(file))
}
