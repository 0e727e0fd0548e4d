package ci

import (
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	exceptionrules "github.com/evctl/evctl/contracts/exceptions/rules"
	"github.com/evctl/evctl/internal/app/accepted"
)

// recallExpired keeps debt overdue if the change deletes or closes its expired exception.
func (r *run) recallExpired(found []evctl.Finding) {
	base := r.waivers.run.Base
	if base == nil || !r.scope.changed[r.basePolicy().Exceptions.File] {
		return
	}
	for i, f := range base.Apply(found, r.waivers.run)[:len(found)] {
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
func (r *run) excuseExpired(found, hidden []evctl.Finding) {
	if !slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Rule == exceptionrules.Expired.ID }) {
		return
	}
	passing := slices.DeleteFunc(slices.Clone(found), func(f evctl.Finding) bool { return f.Digest == "" || !f.Waived() })
	failing := slices.DeleteFunc(slices.Clone(found), func(f evctl.Finding) bool { return !isExpired(f) || f.Waived() })
	settled, open := r.expiredFor(append(passing, hidden...)), r.expiredFor(failing)
	for i, f := range found {
		if f.Rule != exceptionrules.Expired.ID {
			continue
		}
		e := r.waivers.file.Find(f.Subject)
		if slices.ContainsFunc(e.Rules, func(rule string) bool { return !accepted.CanCover(rule) }) {
			continue
		}
		found[i].Message += "; if its break is merged, record it with evctl accept --all --reason TEXT, then run evctl exceptions prune"
		if open[e.ID] || r.options.All && !settled[e.ID] {
			continue
		}
		r.excuse(&found[i], e.ExpiresAt)
	}
}

// excuse makes a finding about an entry a warning that fails no run.
func (r *run) excuse(f *evctl.Finding, since time.Time) {
	if f.Severity = min(f.Severity, evctl.Warning); r.config.FailOn.Fails(f.Severity) {
		f.Baseline = &evctl.BaselineState{Since: since.UTC().Format(time.DateOnly)}
	}
}

// expiredFor returns the ids of the expired exceptions that match one of the findings.
func (r *run) expiredFor(findings []evctl.Finding) map[string]bool {
	run, ids := r.waivers.run, map[string]bool{}
	run.All, run.Used = false, nil
	for _, f := range r.waivers.file.Apply(findings, run)[len(findings):] {
		if f.Rule == exceptionrules.Expired.ID && f.Severity == evctl.Error {
			ids[f.Subject] = true
		}
	}
	return ids
}
