package ci

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/waive"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text"
)

// An Intent says which breaks to accept, and why.
type Intent struct {
	Reason       string
	Fingerprints []string // empty means every break that fails the check
	// Owner asks for the decision, if the base branch names approvers. Empty means git's author.
	Owner string
}

// An Acceptance is what [Accept] did.
type Acceptance struct {
	ID, File string          // of the new entry; empty if every break was refused
	Findings []evctl.Finding // that the entry records
	// Refused are the breaks in which a declared consumer has a say. The remedy of each says so.
	Refused  []evctl.Finding
	Replaced []string // files of the change's outdated entries, which are deleted
	Pending  bool     // the entry needs an approver's decision
	Approval string   // if Pending: the approver's command, and how the decision takes effect
}

// Accept records the breaks of the current change as intended, in a new file. With All, with
// fingerprints, on the base branch and without a change, it also records merged breaks.
// Of the options it uses those that choose the two sides, All and the cache.
func Accept(ctx context.Context, o Options, intent Intent) (Acceptance, error) {
	if strings.TrimSpace(intent.Reason) == "" {
		return Acceptance{}, &UsageError{errors.New("an accepted break needs a reason"), `--reason "why the break is intended, and safe"`}
	}
	o.Only = []string{"parse", "schema", "compat", "registry", "exception"}
	o.Skip = nil
	o.New = false
	o.WriteBaseline = false
	g, err := openGate(ctx, o)
	if err != nil {
		return Acceptance{}, publicError(err)
	}
	defer g.close()
	unchanged := !g.change.Touches(func(file string) bool { return discover.OwnName(file) == "" })
	scope := g.scope
	scope.All = o.All || len(intent.Fingerprints) > 0 || g.change.Landed || unchanged
	scope.Unreleased = scope.All
	scope.AfterMerge = true
	checked, waiver, err := g.judge(ctx, scope)
	if err != nil {
		return Acceptance{}, withHints(err)
	}
	out, err := acceptor{waiver}.accept(ctx, checked, intent)
	return out, withHints(err)
}

// An acceptor records the breaks that a check has found.
type acceptor struct{ *waive.Waiver }

func (a acceptor) accept(ctx context.Context, checked report.Report, intent Intent) (out Acceptance, err error) {
	if !fs.ValidPath(accepted.Folder(a.Policy.Config)) {
		return out, &UsageError{errors.New("accepted breaks are stored beside the configuration, which is outside the repository"), "move " + a.Policy.Config.File + " into the repository"}
	}
	chosen, err := a.choose(checked.Findings, intent.Fingerprints)
	if err != nil {
		return out, err
	}
	if err := a.Identify(ctx, chosen); err != nil {
		return out, err
	}
	subjects := map[string]bool{}
	for _, f := range chosen {
		subjects[f.Subject] = true
	}
	breaks, err := a.Breaks(ctx, chosen, subjects)
	if err != nil {
		return out, err
	}
	for _, b := range breaks {
		if b.Objection == "" {
			out.Findings = append(out.Findings, *b.Finding)
			continue
		}
		b.Remedy = b.Objection
		out.Refused = append(out.Refused, *b.Finding)
	}
	if len(out.Findings) == 0 {
		return out, nil
	}
	entry := &accepted.Entry{Reason: strings.TrimSpace(intent.Reason), Records: accepted.RecordsOf(out.Findings)}
	out.Pending = len(a.Policy.Approval.Org.Approvers) > 0
	if out.Pending {
		entry.Decision = exceptions.Pending
		entry.Owner = cmp.Or(strings.TrimSpace(intent.Owner), git.Author(ctx, a.Change.Repo))
		if entry.Owner == "" {
			return out, &UsageError{errors.New("the base branch names approvers, so the entry needs an owner"), "--owner @team"}
		}
	}
	if err := ctx.Err(); err != nil { // an interrupted run may have missed findings
		return out, err
	}
	if err := accepted.Write(a.Policy.Config, entry, a.Change.Base.Commit, a.Now); err != nil {
		return out, err
	}
	out.ID, out.File = entry.ID, entry.File
	if out.Pending {
		out.Approval = a.ApprovalSteps(entry)
	}
	out.Replaced, err = a.deleteOutdated(entry)
	return out, err
}

// choose returns the breaks to record, of which there is at least one.
func (a acceptor) choose(found []evctl.Finding, fingerprints []string) (chosen []evctl.Finding, err error) {
	fails := func(f evctl.Finding) bool {
		return f.Severity == evctl.Error || a.Policy.Config.FailOn.Fails(f.Severity)
	}
	open := func(f evctl.Finding) bool {
		return f.Digest != "" && f.Accepted == nil && a.Accepted.Waiting[f.ID()] == nil
	}
	for _, id := range fingerprints {
		named := slices.DeleteFunc(slices.Clone(found), func(f evctl.Finding) bool { return f.ID() != strings.ToLower(id) || f.Digest == "" })
		if len(named) == 0 {
			return nil, &UsageError{fmt.Errorf("no break has the fingerprint %q", id),
				"accept covers compat/ findings, and a removed or edited subject or version; evctl check -v shows their fingerprints"}
		}
		chosen = append(chosen, slices.DeleteFunc(named, func(f evctl.Finding) bool { return !open(f) })...)
	}
	inherited := 0
	for _, f := range found {
		switch {
		case len(fingerprints) > 0 || !open(f) || !fails(f):
		case a.Scope.All || !f.Waived():
			chosen = append(chosen, f)
		case f.Baseline != nil:
			inherited++
		}
	}
	if len(chosen) > 0 {
		return chosen, nil
	}
	for _, f := range found {
		if e := a.Accepted.Waiting[f.ID()]; e != nil {
			return nil, &UsageError{fmt.Errorf("nothing to accept: %s records the break, and waits for an approval on the base branch", e.ID), a.ApprovalSteps(e)}
		}
	}
	hint := "accept covers compat/ findings, and a removed or edited subject or version; evctl check shows other findings"
	if inherited > 0 {
		hint = fmt.Sprintf("the base branch has %s; evctl accept --all records merged breaks too", text.Count(inherited, "break", "breaks"))
	}
	return nil, &UsageError{errors.New("nothing to accept: no break fails the check"), hint}
}

// deleteOutdated deletes the change's undecided entries that the new entry replaces: they
// name one of its findings, and cover none any more.
func (a acceptor) deleteOutdated(next *accepted.Entry) (files []string, err error) {
	recorded := map[string]bool{}
	for _, record := range next.Records {
		recorded[record.Fingerprint] = true
	}
	for _, e := range a.Policy.Accepted.Entries {
		outdated := a.Policy.Accepted.IsNew[e] && !a.Accepted.Used[e] && e.Approver == "" && e.File != next.File && !a.Change.Landed
		if outdated && slices.ContainsFunc(e.Records, func(record accepted.Record) bool { return recorded[record.Fingerprint] }) {
			if err := os.Remove(a.Policy.Config.Path(e.File)); err != nil {
				return files, err
			}
			files = append(files, e.File)
		}
	}
	return files, nil
}
