package ci

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/coverage"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/git"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// runHook checks what the next commit touches, as far as the clone allows.
func runHook(ctx context.Context, o Options) (report.Report, error) {
	o, err := o.resolved()
	if err != nil {
		return report.Report{}, err
	}
	sides := change.Options{Against: o.Against, Staged: true, Tolerant: true, Layout: sources.Layout(o.Config), HasRemote: o.Config.Registry.Remote(), Upstream: o.Config.Upstream}
	branch, err := change.Open(ctx, o.Config.Root, sides)
	if err != nil {
		return report.Report{}, err
	}
	defer branch.Repo.Close()
	out, err := checkNextCommit(ctx, o, branch)
	if errors.Is(err, config.ErrNothing) {
		return report.New(o.Tool, report.Against{Kind: "none"}, nil, nil), nil
	}
	if ctx.Err() == nil && isDueToClone(err, branch.Repo) {
		out = report.New(o.Tool, report.Against{Kind: "none"}, nil, nil)
		out.Incomplete = "this commit was not checked, because the clone is incomplete: " + err.Error()
		return out, nil
	}
	if err != nil {
		return out, err
	}
	settleEarlierDoubts(ctx, o, sides, branch, out.Findings)
	coverage.AllowForClone(ctx, branch, &out)
	dropFindingsOfParents(ctx, o, branch, &out)
	nameConsumers(ctx, o, branch, &out)
	out.Summarize()
	return out, nil
}

// checkNextCommit reports a finding only if the whole branch has it too: an earlier commit may
// hold the other half of an edit, such as the new place of a moved message.
func checkNextCommit(ctx context.Context, o Options, branch *change.Change) (report.Report, error) {
	commit, err := branch.NextCommit(ctx)
	if err != nil {
		return report.Report{}, err
	}
	out, err := checkChange(ctx, o, commit)
	isWholeBranch := len(commit.Edits) == len(branch.Edits)
	if err != nil || isWholeBranch || out.Summary.Error+out.Summary.Warning == 0 {
		return out, err
	}
	whole, err := checkChange(ctx, o, branch)
	touched := map[string]bool{}
	for _, f := range out.Findings {
		touched[f.ID()] = true
	}
	whole.Findings = slices.DeleteFunc(whole.Findings, func(f evctl.Finding) bool { return !touched[f.ID()] })
	return whole, err
}

// settleEarlierDoubts marks as known the warnings about undecided calls that an earlier commit of the branch
// has brought. If the index cannot be compared with the last commit, the warnings stay.
func settleEarlierDoubts(ctx context.Context, o Options, sides change.Options, branch *change.Change, found []evctl.Finding) {
	isDoubt := func(f evctl.Finding) bool {
		return f.Rule == lintrules.Undecided.ID && f.Severity == evctl.Warning && !f.Waived()
	}
	if !slices.ContainsFunc(found, isDoubt) || o.Config.FailOn.Fails(evctl.Warning) {
		return
	}
	sides.Against = "HEAD"
	commit, err := change.Open(ctx, o.Config.Root, sides)
	if err != nil {
		return
	}
	defer commit.Repo.Close()
	isFirstOfBranch := commit.Ancestor.Commit == branch.Ancestor.Commit
	if isFirstOfBranch || commit.Landed || len(commit.Edits) == 0 {
		return
	}
	own, err := checkChange(ctx, o, commit)
	if err != nil {
		return
	}
	brought := finding.Filter(own.Findings, isDoubt)
	for i, f := range found {
		// Both checks read the same code, but may number equal calls differently.
		isSameCall := func(other evctl.Finding) bool { return other.Position == f.Position && other.Path == f.Path }
		if isDoubt(f) && !slices.ContainsFunc(brought, isSameCall) {
			found[i].Baseline = &evctl.BaselineState{Since: o.Now.UTC().Format(time.DateOnly)}
		}
	}
}

// dropFindingsOfParents leaves to a merge commit the open findings that none of its parents has.
// A parent that cannot be checked has no findings.
func dropFindingsOfParents(ctx context.Context, o Options, branch *change.Change, out *report.Report) {
	isOpen := func(f evctl.Finding) bool { return !f.Waived() && f.Severity > evctl.Info }
	for _, side := range git.MergeSides(ctx, branch.Repo, branch.Base.Commit) {
		if !slices.ContainsFunc(out.Findings, isOpen) {
			return
		}
		edits, errEdits := side.Changes(ctx, branch.Repo)
		parent, err := change.OfCommit(ctx, branch.Repo, side.Parent, side.Commit, edits)
		if errEdits != nil || err != nil {
			continue
		}
		parent.Staged = true
		earlier, _ := checkChange(ctx, o, parent)
		for _, was := range finding.Filter(earlier.Findings, isOpen) {
			isSame := func(f evctl.Finding) bool { return isOpen(f) && f.ID() == was.ID() && f.Severity <= was.Severity }
			if i := slices.IndexFunc(out.Findings, isSame); i >= 0 {
				out.Findings = slices.Delete(out.Findings, i, i+1)
			}
		}
	}
}

// nameConsumers adds to open breaks the consumers in the lists that this clone has last fetched.
// Such a list may be stale, so it changes no verdict, and an error only leaves the names out.
func nameConsumers(ctx context.Context, o Options, branch *change.Change, out *report.Report) {
	isOpen := func(f evctl.Finding) bool { return f.Digest != "" && !f.Waived() }
	if !slices.ContainsFunc(out.Findings, isOpen) || !slices.ContainsFunc(o.Config.Consumers, consumers.IsAddress) {
		return
	}
	g, err := newGate(ctx, o, branch, check.Scope{Parts: check.Everything})
	if err != nil {
		return
	}
	g.engine.Tools.RecallsConsumers = true
	named, _ := g.judgeCompat(ctx)
	for i, f := range out.Findings {
		at := slices.IndexFunc(named, func(n evctl.Finding) bool { return n.ID() == f.ID() && len(n.Consumers) > len(f.Consumers) })
		if at >= 0 && isOpen(f) {
			out.Findings[i].Consumers, out.Findings[i].Owners = named[at].Consumers, named[at].Owners
			out.Offers[f.ID()] = report.OfferException
		}
	}
}

func checkChange(ctx context.Context, o Options, c *change.Change) (report.Report, error) {
	scope, err := o.scope(check.Everything)
	if err != nil {
		return report.Report{}, err
	}
	g, err := newGate(ctx, o, c, scope)
	if err != nil {
		return report.Report{}, err
	}
	return g.run(ctx)
}

// isDueToClone reports whether a check failed for want of a commit or an object.
func isDueToClone(err error, repo *git.Repo) bool {
	lacking, ok := errors.AsType[*git.Error](err)
	if !ok {
		return git.HidesFiles(repo) && errors.Is(err, fs.ErrNotExist)
	}
	if lacking.Missing == git.Object {
		return git.IsPartial(repo)
	}
	return repo.IsShallow() && (lacking.Missing == git.FullHistory || lacking.Missing == git.Ref)
}
