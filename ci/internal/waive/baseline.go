package waive

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/baseline"
	"github.com/evctl/evctl/ci/codeowners"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/report"
	compatrules "github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/filelock"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/text"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// applyBaseline marks known findings and, if asked to, writes the file.
func (w *Waiver) applyBaseline(ctx context.Context) error {
	found := w.out.Findings
	name := w.Policy.Config.BaselineFile()
	if w.WriteBaseline {
		unlock, err := filelock.Lock(w.Policy.Config.Path(name))
		if err != nil {
			return err
		}
		defer unlock()
	}
	now, err := readBaseline(w.Change.Head.Files, name)
	if err != nil || now == nil && !w.WriteBaseline {
		return err
	}
	before := now
	if w.WriteBaseline || !w.isAsOnBase(name) {
		before, err = readBaseline(w.Change.Base.Files, name)
	}
	if err != nil {
		w.out.Notef("the base branch's baseline is ignored: %v", err)
		before = &baseline.File{}
	}
	if err := w.traceReplaced(ctx, cmp.Or(now, before, &baseline.File{}).Honoured(before)); err != nil {
		return err
	}
	eligible := found
	if before == nil {
		if eligible, err = w.onBaseBranch(ctx, found); err != nil {
			return err
		}
	}
	var recordable []evctl.Finding // nil unless the baseline may grow
	mayAddEntries := w.WriteBaseline || before != nil && before != now
	if mayAddEntries {
		if recordable, err = w.recordable(ctx, eligible, cmp.Or(before, now, &baseline.File{}), before == nil); err != nil {
			return err
		}
	}
	if w.WriteBaseline {
		old, additions := cmp.Or(now, before), recordable
		if old == nil {
			additions = eligible
		}
		if now, err = w.writeBaseline(ctx, old, additions); err != nil {
			return err
		}
	}
	counts := now.Honoured(before)
	w.noteIgnored(now, counts, recordable)
	counts.Mark(found)
	now.Mark(recordable) // an added entry covers no other finding
	for i, f := range recordable {
		found[i].Baseline = cmp.Or(found[i].Baseline, f.Baseline)
	}
	if err := w.dropRepeats(ctx, counts); err != nil {
		return err
	}
	w.noteOverdue(counts)
	if err := w.markWorsenedInBaseline(ctx); err != nil {
		return err
	}
	for i, f := range found {
		// An entry for the unlisted reasons of one version says nothing about the next.
		unlisted := f.Rule == compatrules.MoreReasons.ID && (!w.Scope.All || w.Change.Paths[f.Position.File])
		introduced := unlisted || w.out.Introduced[f.ID()]
		if introduced && !w.WriteBaseline || eligible[i].Rule == "" {
			found[i].Baseline = nil
		}
	}
	return nil
}

// noteIgnored counts the entries that the change adds without effect.
func (w *Waiver) noteIgnored(now, honoured *baseline.File, recordable []evctl.Finding) {
	everyRule := func(string) bool { return true }
	if !w.Scope.All { // this check, such as the hook, may have skipped the new analysis
		now = now.Shrink(w.out.Findings, everyRule)
	}
	valid := &baseline.File{Entries: slices.Concat(honoured.Entries, now.Shrink(recordable, everyRule).Entries)}
	if n := len(now.Entries) - len(valid.Honoured(now).Entries); n > 0 {
		w.out.Notef("ignored %d entries of %s that the base branch does not have: a baseline can only shrink, except in the change that switches an analysis on",
			n, w.Policy.Config.BaselineFile())
	}
}

// isAsOnBase reports whether the change and the base branch have the same text in a file.
func (w *Waiver) isAsOnBase(name string) bool {
	now, headErr := fs.ReadFile(w.Change.Head.Files, name)
	before, baseErr := fs.ReadFile(w.Change.Base.Files, name)
	return headErr == nil && baseErr == nil && bytes.Equal(now, before)
}

// noteOverdue says why findings fail although the baseline lists them.
func (w *Waiver) noteOverdue(known *baseline.File) {
	overdue := finding.Filter(w.out.Findings, func(f evctl.Finding) bool { return f.Overdue != "" && !f.Waived() })
	for i := range overdue {
		overdue[i].Overdue = ""
	}
	known.Mark(overdue)
	w.lapsed = finding.Filter(overdue, evctl.Finding.Waived)
	if n := len(w.lapsed); n > 0 {
		w.out.Notef("the baseline no longer covers %s: after the due date, only an exception does", text.Count(n, "violation of the standard", "violations of the standard"))
	}
}

// onBaseBranch returns the findings that a baseline may hold: those of the base
// branch's files under the policy that the change adds. The others are zero values.
func (w *Waiver) onBaseBranch(ctx context.Context, found []evctl.Finding) ([]evctl.Finding, error) {
	if !w.Change.HasBase() || len(found) == 0 {
		return found, nil
	}
	if w.Change.Landed { // the base is the last commit, unless that commit brought the baseline
		head, err := w.Change.Repo.Tree(ctx, "HEAD")
		if err != nil || w.WriteBaseline || !change.Exists(git.Files{Tree: head}, w.Policy.Config.BaselineFile()) {
			return found, err
		}
	}
	var added []string
	for file := range w.Change.Paths {
		if w.Policy.IsPolicyFile(file) && !change.Exists(w.Change.Base.Files, file) && change.Exists(w.Change.Head.Files, file) {
			added = append(added, file)
		}
	}
	old, err := w.out.BaseFindings(ctx, found, added...)
	if err != nil {
		return nil, fmt.Errorf("check the base branch for the baseline: %w", err)
	}
	index := match.NewIndex(old).Beside(found)
	eligible := slices.Clone(found)
	refused := 0
	for i, f := range found {
		untouched := f.Rule == registryrules.NotChecked.ID && !w.out.Introduced[f.ID()]
		if _, has := index.Take(f); !has && !untouched && !w.registryPast[f.ID()] {
			eligible[i] = evctl.Finding{}
			if !f.Waived() && finding.Family(f) != "exception" {
				refused++
			}
		}
	}
	if refused > 0 {
		w.out.Notef("%s of this change cannot be in the baseline: it holds only what the base branch has", text.Count(refused, "finding", "findings"))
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

// writeBaseline writes the entries of old that are still needed, and entries for the additions,
// whose zero values it skips. For the first baseline, old is nil.
func (w *Waiver) writeBaseline(ctx context.Context, old *baseline.File, additions []evctl.Finding) (*baseline.File, error) {
	owner, err := w.owners()
	if err != nil {
		return nil, err
	}
	if err := w.Identify(ctx, additions); err != nil {
		return nil, err
	}
	additions = finding.Filter(additions, func(f evctl.Finding) bool { return f.Rule != "" })
	next := &baseline.File{}
	if old != nil {
		next = old.Shrink(w.out.Findings, w.out.IsComplete)
		next.Mark(additions) // a known finding needs no second entry
	}
	added := baseline.First(additions, w.Now, owner).Entries
	next.Entries = append(next.Entries, added...)
	w.out.Notes = append(w.out.Notes, writtenNote(w.Policy.Config.BaselineFile(), old, next, len(added)))
	return next, w.saveBaseline(ctx, next)
}

// owners returns a function that names the code owners of a file.
func (w *Waiver) owners() (func(file string) string, error) {
	owners, err := codeowners.Load(w.Change.Head.Files)
	return func(file string) string { return strings.Join(owners.Of(file), " ") }, err
}

func (w *Waiver) saveBaseline(ctx context.Context, file *baseline.File) error {
	name := w.Policy.Config.BaselineFile()
	sorted, err := baseline.Parse(name, file.Text())
	if err != nil {
		return fmt.Errorf("the baseline was not written, because it could not be read back: %v", err)
	}
	if err := ctx.Err(); err != nil { // an interrupted run may have missed findings
		return err
	}
	return atomicfile.Write(w.Policy.Config.Path(name), sorted.Text(), 0o644)
}

func writtenNote(name string, old, next *baseline.File, added int) string {
	wrote := "wrote " + name + ": " + text.Count(len(next.Entries), "known finding", "known findings")
	if old == nil {
		return wrote
	}
	if added > 0 {
		return fmt.Sprintf("%s, %d from the analysis that this change switches on, or that an upgrade extends; commit the file together with any edit of the configuration", wrote, added)
	}
	return fmt.Sprintf("%s, %d fewer; new ones are not added", wrote, len(old.Entries)-len(next.Entries))
}

// FirstBaseline marks the base branch's findings in a report as known, if they fail the check of a
// repository that adopts the gate. After the adoption, it marks only the past of a new remote registry.
// It returns their number, and writes the file if asked to.
func (w *Waiver) FirstBaseline(ctx context.Context, out *report.Report, write bool) (known int, err error) {
	name := w.Policy.Config.BaselineFile()
	eligible := finding.Filter(out.Findings, func(f evctl.Finding) bool { return w.registryPast[f.ID()] })
	old, err := readBaseline(w.Change.Head.Files, name)
	if err == nil && old == nil && w.Policy.Approval.File == "" && !change.Exists(w.Change.Base.Files, name) {
		eligible, err = w.onBaseBranch(ctx, out.Findings)
	}
	if err != nil {
		return 0, err
	}
	eligible = slices.DeleteFunc(slices.Clone(eligible), func(f evctl.Finding) bool {
		if isOld, breaksRemote := w.registryPast[f.ID()]; breaksRemote && !isOld { // the pull request would refuse the entry
			return true
		}
		return f.Rule == "" || f.Overdue != "" || finding.BlockedFamily(f) != "" || finding.BlocksAnalysis(f) || f.Severity <= evctl.Info || finding.Family(f) == "exception"
	})
	if !slices.ContainsFunc(eligible, func(f evctl.Finding) bool { return !f.Waived() && w.Policy.Config.FailOn.Fails(f.Severity) }) {
		return 0, nil
	}
	owner, err := w.owners()
	if err != nil {
		return 0, err
	}
	if err := w.Identify(ctx, eligible); err != nil {
		return 0, err
	}
	file := baseline.First(eligible, w.Now, owner)
	file.Mark(out.Findings)
	out.Summarize()
	if write {
		err = w.saveBaseline(ctx, &baseline.File{Entries: slices.Concat(cmp.Or(old, &baseline.File{}).Entries, file.Entries)})
	}
	return len(file.Entries), err
}
