package waive

import (
	"context"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	exceptionrules "github.com/evctl/evctl/contracts/exceptions/rules"
	"github.com/evctl/evctl/internal/app/accepted"
)

// applyExceptions marks the findings that an exception covers, and adds what is wrong with the exceptions.
func (w *Waiver) applyExceptions(ctx context.Context) error {
	file, families := w.Policy.Exceptions, w.out.Families
	switch {
	case file != nil:
		own := len(w.out.Findings)
		all := file.Apply(w.out.Findings, w.out.ExceptionRun(ctx))
		w.out.Findings = slices.Clip(all[:own])
		if w.Scope.Rules.Family("exception") {
			families.Saw("exception", "exceptions", len(file.List(w.Now, w.Policy.ExceptionRun.Calendar)))
			w.out.Findings = append(w.out.Findings, w.Grade(all[own:])...)
		}
	case families["exception"].State != report.LookedAt: // it may have looked at settings
		families.Skipped("exception", report.NotConfigured, "")
	}
	w.recallExpired(w.out.Findings)
	return nil
}

// recallExpired keeps debt overdue if the change deletes or closes its expired exception.
func (w *Waiver) recallExpired(found []evctl.Finding) {
	base := w.Policy.ExceptionRun.Base
	if base == nil || !w.Change.Paths[w.Policy.Approval.Exceptions.File] {
		return
	}
	for i, f := range base.Apply(found, w.Policy.ExceptionRun)[:len(found)] {
		if isExpired(f) && found[i].Exception == nil && !accepted.CanCover(f.Rule) {
			found[i].Exception = f.Exception
		}
	}
}

func isExpired(f evctl.Finding) bool {
	return f.Exception != nil && f.Exception.State == exceptions.Expired
}

// excuseExpired makes an expired exception for breaks a warning if those breaks pass without
// it. A merged break cannot be undone, so its exception must not fail more than its absence.
func (w *Waiver) excuseExpired(context.Context) error {
	found := w.out.Findings
	if !slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Rule == exceptionrules.Expired.ID }) {
		return nil
	}
	passing := finding.Filter(found, func(f evctl.Finding) bool { return f.Digest != "" && f.Waived() })
	failing := finding.Filter(found, func(f evctl.Finding) bool { return isExpired(f) && !f.Waived() })
	settled := w.expiredFor(append(passing, w.Hidden...), w.Policy.ExceptionRun)
	open := w.expiredFor(failing, w.Policy.ExceptionRun)
	for i, f := range found {
		if f.Rule != exceptionrules.Expired.ID {
			continue
		}
		e := w.Policy.Exceptions.Find(f.Subject)
		if coversDebt(e) {
			continue
		}
		found[i].Message += "; if its break is merged, record it with evctl accept --all --reason TEXT, then run evctl exceptions prune"
		if open[e.ID] || w.Scope.All && !settled[e.ID] {
			continue
		}
		w.excuse(&found[i], e.ExpiresAt)
	}
	return nil
}

// coversDebt reports whether an exception is for more than breaks of schemas.
func coversDebt(e *exceptions.Exception) bool {
	return slices.ContainsFunc(e.Rules, func(rule string) bool { return !accepted.CanCover(rule) })
}

// stopsSoon returns the ids of the exceptions whose expiry within the warning period would fail the change.
func (w *Waiver) stopsSoon(ctx context.Context) map[string]bool {
	found := w.out.Findings
	if !slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Rule == exceptionrules.Expiring.ID }) {
		return nil
	}
	later := w.out.ExceptionRun(ctx)
	later.Now = later.Now.AddDate(0, 0, exceptions.WarningDays+1)
	stops := w.expiredFor(finding.Filter(found, func(f evctl.Finding) bool { return f.Baseline == nil && f.Accepted == nil }), later)
	for id := range w.expiredFor(slices.Concat(found, w.Hidden), later) {
		stops[id] = stops[id] || coversDebt(w.Policy.Exceptions.Find(id))
	}
	return stops
}

// excuse makes a finding a warning that fails no run.
func (w *Waiver) excuse(f *evctl.Finding, since time.Time) {
	f.Severity = min(f.Severity, evctl.Warning)
	if w.Policy.Config.FailOn.Fails(f.Severity) {
		f.Baseline = &evctl.BaselineState{Since: since.UTC().Format(time.DateOnly)}
	}
}

// expiredFor returns the ids of the expired exceptions that match one of the findings.
func (w *Waiver) expiredFor(findings []evctl.Finding, run exceptions.Run) map[string]bool {
	ids := map[string]bool{}
	run.All = false
	for _, f := range w.Policy.Exceptions.Apply(findings, run)[len(findings):] {
		if f.Rule == exceptionrules.Expired.ID && f.Severity == evctl.Error {
			ids[f.Subject] = true
		}
	}
	return ids
}
