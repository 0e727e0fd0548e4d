package waive

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	exceptionrules "github.com/evctl/evctl/contracts/exceptions/rules"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/text"
	lintrules "github.com/evctl/evctl/lint/rules"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// Inherit finds the findings that the base branch has too, against the same versions. They are
// marked as known, or with --new moved to Hidden. Without --new, a check of everything inherits only for provisional subjects,
// and shows an old undecided call as a note.
func (w *Waiver) Inherit(ctx context.Context) error {
	countsEverything := w.Scope.All && !w.Scope.New
	if !w.Change.HasBase() {
		return nil
	}
	found := w.out.Findings
	evctl.SortFindings(found)
	isOpen := func(f evctl.Finding) bool {
		if countsEverything {
			if f.Rule == lintrules.Undecided.ID {
				return w.Change.Paths[f.Position.File] && w.inheritable(f)
			}
			return f.Severity == evctl.Error && w.Registries.Head.Provisional(f.Subject) && w.inheritable(f)
		}
		return w.inheritable(f) || w.mayBeBroken(f)
	}
	open := finding.Filter(found, isOpen)
	isAboutSchema := func(f evctl.Finding) bool { return match.IsSchemaFamily(finding.Family(f)) }
	isSilentHook := w.Change.Staged && !w.Scope.New && !slices.ContainsFunc(found, w.needsAttention) && !slices.ContainsFunc(open, w.mayBeBroken)
	if len(open) == 0 || isSilentHook && !slices.ContainsFunc(open, isAboutSchema) { // a second analysis of code would only slow the hook
		return nil
	}
	old, err := w.out.BaseFindings(ctx, open)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		w.out.Notef("all findings count as new, because the base branch could not be checked: %v", err)
		return nil
	}
	w.markWorsened(old)
	w.markMismatches(old)

	index := match.NewIndex(finding.ByOperation(old)).Beside(found)
	var inherited []inheritance
	kept := make([]evctl.Finding, 0, len(found)) // never reallocated: inherited points into it
	for _, f := range found {
		if !isOpen(f) {
			kept = append(kept, f)
			continue
		}
		was, onBase := index.Take(f)
		if !onBase && w.mayBeBroken(f) {
			f.Severity = w.Policy.Config.Severity(f.Rule, evctl.Error)
		}
		switch {
		case !onBase || !w.inheritable(f):
			kept = append(kept, f)
		case countsEverything && f.Rule == lintrules.Undecided.ID:
			f.Severity = w.Policy.Config.Severity(f.Rule, evctl.Info)
			kept = append(kept, f)
		case w.Scope.New:
			w.Hidden = append(w.Hidden, f)
		default:
			kept = append(kept, f)
			inherited = append(inherited, inheritance{&kept[len(kept)-1], was})
		}
	}
	w.out.Findings = kept
	return w.markInherited(ctx, inherited)
}

// inheritable reports whether a finding would pass if the base branch had it too.
func (w *Waiver) inheritable(f evctl.Finding) bool {
	switch {
	case w.out.Introduced[f.ID()], isExpired(f) && !accepted.CanCover(f.Rule):
		return false
	case finding.BlocksAnalysis(f): // describes this run, whatever the base branch has
		return false
	case finding.Family(f) == "exception", finding.IsLoosening(f), f.Rule == registryrules.InvalidSettings.ID:
		return false
	}
	return w.Scope.New || !f.Waived() || f.Baseline == nil && f.Accepted == nil
}

// needsAttention reports whether a finding would make the hook speak.
func (w *Waiver) needsAttention(f evctl.Finding) bool {
	return !f.Waived() && (f.Severity > evctl.Info || w.Policy.Config.FailOn.Fails(f.Severity))
}

// inheritReminders marks as known the warnings about exceptions and accepted breaks in files that
// the change leaves alone. Time brings these warnings, so the check of everything shows them.
// A change that an expiry would stop keeps the warning of that expiry.
func (w *Waiver) inheritReminders(ctx context.Context) error {
	if w.Scope.All || !w.Change.HasBase() {
		return nil
	}
	stops := w.stopsSoon(ctx)
	for i, f := range w.out.Findings {
		isUrgent := f.Rule == exceptionrules.Expiring.ID && stops[f.Subject]
		isAboutEntry := finding.Family(f) == "exception" && !finding.IsLoosening(f) && f.Rule != exceptionrules.SameChange.ID
		passes := f.Severity < evctl.Error && !w.Policy.Config.FailOn.Fails(f.Severity)
		if isAboutEntry && !isUrgent && passes && !w.Change.Paths[f.Position.File] {
			w.out.Findings[i].Baseline = &evctl.BaselineState{Since: w.Now.UTC().Format(time.DateOnly)}
		}
	}
	return nil
}

// An inheritance is a finding of the change, and the base branch's that it matches.
type inheritance struct {
	finding *evctl.Finding
	was     evctl.Finding
}

// markInherited marks the findings as known, each with the commit that introduced it.
func (w *Waiver) markInherited(ctx context.Context, inherited []inheritance) error {
	if len(inherited) == 0 {
		return nil
	}
	o := origins{Input: w.Input, blames: map[string][]string{}, pairs: map[[2]*evctl.Schema]match.Index{}}
	commits := make([]string, len(inherited))
	for i, in := range inherited {
		commits[i] = o.commit(ctx, in.was)
	}
	times, err := git.Times(ctx, w.Change.Repo, slices.Compact(slices.Sorted(slices.Values(commits))))
	if err != nil { // a lock may name commits that a shallow clone lacks
		if times, err = git.Times(ctx, w.Change.Repo, []string{w.Change.Base.Commit}); err != nil {
			return err
		}
	}
	var short []string
	for i, in := range inherited {
		since := cmp.Or(times[commits[i]], times[w.Change.Base.Commit])
		in.finding.Baseline = &evctl.BaselineState{Since: since.Format(time.DateOnly), Commit: commits[i]}
		w.inheritIgnore(in)
		if id := fmt.Sprintf("%.7s", commits[i]); !slices.Contains(short, id) {
			short = append(short, id)
		}
	}
	const maxListed = 3
	list := text.Plural(len(short), "commit ", "commits ") + strings.Join(short[:min(len(short), maxListed)], ", ")
	if len(short) > maxListed {
		list += fmt.Sprintf(" and %d more", len(short)-maxListed)
	}
	w.out.NoteBackground(fmt.Sprintf("inherited from the base branch: %s, from %s; -v lists them, and --all counts them", text.Count(len(inherited), "finding", "findings"), list))
	return nil
}

// inheritIgnore takes a reason in the code out of the review, if the base branch gives the same reason.
func (w *Waiver) inheritIgnore(in inheritance) {
	for i, e := range w.out.Exemptions {
		if in.was.Ignore != nil && e.Position == in.finding.Position && e.Reason == in.was.Ignore.Reason {
			w.out.Exemptions[i].InChange = false
		}
	}
}

// markMismatches marks the mismatches of consumers as introduced, if the change has a finding about
// compatibility. An old mismatch may hide that this finding hits the consumer.
func (w *Waiver) markMismatches(old []evctl.Finding) {
	index := match.NewIndex(old).Beside(w.out.Findings)
	isOwn := func(f evctl.Finding) bool {
		_, onBase := index.Take(f)
		return finding.Family(f) == "compat" && !onBase && f.Baseline == nil && (f.Accepted == nil || f.Accepted.New)
	}
	if !slices.ContainsFunc(w.out.Findings, isOwn) {
		return
	}
	for _, f := range w.out.Findings {
		if f.Rule == contractrules.ConsumerMismatch.ID {
			w.out.Introduced[f.ID()] = true
		}
	}
}

// mayBeBroken reports whether a finding warns of a package that does not type-check. If the
// base branch has no such finding, the change broke the package, which is an error.
func (w *Waiver) mayBeBroken(f evctl.Finding) bool {
	return f.Rule == lintrules.Incomplete.ID && f.Severity == evctl.Warning && slices.Contains(w.out.Code.Broken, f.Subject)
}
