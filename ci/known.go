package ci

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/baseline"
	"github.com/evctl/evctl/ci/codeowners"
	compatrules "github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/filelock"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/text"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// baseline marks known findings and, if asked to, writes the file.
func (r *run) baseline(ctx context.Context, s *sides, found []evctl.Finding) error {
	name := r.config.BaselineFile()
	if r.options.WriteBaseline {
		unlock, err := filelock.Lock(r.config.Path(name))
		if err != nil {
			return err
		}
		defer unlock()
	}
	now, err := readBaseline(r.scope.current, name)
	if err != nil || now == nil && !r.options.WriteBaseline {
		return err
	}
	before, err := readBaseline(r.scope.published, name)
	if err != nil {
		r.notes = append(r.notes, fmt.Sprintf("the base branch's baseline is ignored: %v", err))
		before = &baseline.File{}
	}
	eligible := found
	if before == nil {
		if eligible, err = r.onBaseBranch(ctx, s, found); err != nil {
			return err
		}
	}
	if r.options.WriteBaseline {
		if now, err = r.writeBaseline(ctx, name, found, eligible, now, before); err != nil {
			return err
		}
	}
	counts := now.Honoured(before)
	if n := len(now.Entries) - len(counts.Entries); n > 0 {
		r.notes = append(r.notes, fmt.Sprintf("ignored %d entries of %s that the base branch does not have: a baseline can only shrink", n, name))
	}
	counts.Mark(found)
	for i, f := range found {
		// An entry for the unlisted reasons of one version says nothing about the next.
		unlisted := f.Rule == compatrules.MoreReasons.ID && (!r.options.All || r.scope.changed[f.Position.File])
		if (unlisted || r.coverage.pinned[f.ID()]) && !r.options.WriteBaseline || eligible[i].Rule == "" {
			found[i].Baseline = nil
		}
	}
	return nil
}

// onBaseBranch returns the findings that a first baseline may hold: those of the base
// branch's files under the policy that the change adds. The others are zero values.
func (r *run) onBaseBranch(ctx context.Context, s *sides, found []evctl.Finding) ([]evctl.Finding, error) {
	if r.scope.tip == "" || len(found) == 0 {
		return found, nil
	}
	if r.scope.landed { // the base is the last commit, unless that commit brought the baseline
		head, err := r.scope.repo.Tree(ctx, "HEAD")
		if err != nil || r.options.WriteBaseline || !exists(git.Files{Tree: head}, r.config.BaselineFile()) {
			return found, err
		}
	}
	files := newMerged(r.scope.published, r.scope.current)
	for file := range r.scope.changed {
		if r.isPolicyFile(file) && !exists(r.scope.published, file) && exists(r.scope.current, file) {
			files.take(file)
		}
	}
	old, err := r.baseFindings(ctx, s, files, found)
	if err != nil {
		return nil, fmt.Errorf("check the base branch for the first baseline: %w", err)
	}
	index, eligible, refused := newFindingIndex(old).beside(found), slices.Clone(found), 0
	for i, f := range found {
		untouched := f.Rule == registryrules.NotChecked.ID && !r.coverage.pinned[f.ID()]
		if _, has := index.take(f); !has && !untouched {
			eligible[i] = evctl.Finding{}
			if !f.Waived() && familyOf(f) != "exception" {
				refused++
			}
		}
	}
	if refused > 0 {
		r.notes = append(r.notes, fmt.Sprintf("%s of this change cannot be in the baseline: it holds only what the base branch has", text.Count(refused, "finding", "findings")))
	}
	return eligible, nil
}

// readBaseline returns nil if there is no file.
func readBaseline(fsys fs.FS, name string) (*baseline.File, error) {
	text, err := fs.ReadFile(fsys, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return baseline.Parse(name, text)
}

// writeBaseline writes the first baseline or a smaller one.
func (r *run) writeBaseline(ctx context.Context, name string, found, eligible []evctl.Finding, now, before *baseline.File) (*baseline.File, error) {
	owner, err := r.owners()
	if err != nil {
		return nil, err
	}
	old := now
	if old == nil {
		old = before
	}
	var next *baseline.File
	if old == nil {
		next = baseline.First(slices.DeleteFunc(slices.Clone(eligible), func(f evctl.Finding) bool { return f.Rule == "" }), r.options.Now, owner)
	} else {
		next = old.Shrink(found, r.complete)
	}
	r.notes = append(r.notes, grown(name, old, next))
	return next, r.saveBaseline(ctx, next)
}

// owners returns a function that names the code owners of a file.
func (r *run) owners() (func(file string) string, error) {
	owners, err := codeowners.Load(r.scope.current)
	return func(file string) string { return strings.Join(owners.Of(file), " ") }, err
}

func (r *run) saveBaseline(ctx context.Context, file *baseline.File) error {
	name, text := r.config.BaselineFile(), file.Text()
	if _, err := baseline.Parse(name, text); err != nil {
		return fmt.Errorf("the baseline was not written, because it could not be read back: %v", err)
	}
	if err := ctx.Err(); err != nil { // an interrupted run may have missed findings
		return err
	}
	return atomicfile.Write(r.config.Path(name), text, 0o644)
}

func grown(name string, old, next *baseline.File) string {
	wrote := "wrote " + name + ": " + text.Count(len(next.Entries), "known finding", "known findings")
	if old == nil {
		return wrote
	}
	return fmt.Sprintf("%s, %d fewer; new ones are not added", wrote, len(old.Entries)-len(next.Entries))
}
