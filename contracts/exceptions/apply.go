package exceptions

import (
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions/rules"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
	"github.com/evctl/evctl/internal/text/person"
)

// A Run is what exceptions are judged by, beside the findings.
type Run struct {
	Now        time.Time
	Calendar   Calendar // for the days a decision may take
	Base       *File    // the base branch's copy; nil if it has none
	Approvers  []string // of the base branch's configuration
	SameChange bool     // the base branch lets a change approve its own exceptions
	All        bool     // everything is judged, not one change
	// Used names exceptions that something else than a finding rests on; they
	// are not unused.
	Used map[string]bool
	// Complete reports whether the run would have found every finding of the
	// rule; only then can an exception be unused.
	Complete func(rule string) bool
	// ServiceOf returns the service whose code a file is, or "". If it is nil, an exception for a
	// service covers no finding about code.
	ServiceOf func(file string) string
	// Trace gives findings the names that their code has had. It may be nil.
	Trace func([]evctl.Finding)
	// MaxDays and NeedsURL are org.max-exception-days and org.require-exception-url. They apply to approvals that Base lacks.
	MaxDays  int
	NeedsURL bool
}

// Apply returns the findings, each with the exception that speaks of it, and
// beside them what is wrong with the exceptions themselves. Each call reads all
// exceptions, so pass the findings together.
func (f *File) Apply(findings []evctl.Finding, run Run) []evctl.Finding {
	states := make([]evctl.ExceptionState, len(f.Exceptions))
	problems := make([][]evctl.Finding, len(f.Exceptions))
	var valid, approved []string
	waiting := map[string]string{} // renewals, by predecessor
	for i := range f.Exceptions {
		e := &f.Exceptions[i]
		problems[i] = e.problems(run)
		state := e.State(run.Now)
		waives := state == string(Approved) && len(problems[i]) == 0
		states[i] = evctl.ExceptionState{ID: e.ID, State: state, Waives: waives, Reason: e.Reason}
		if e.Decision == Approved {
			states[i].Expires = format(e.ExpiresAt)
		}
		if waives {
			valid = append(valid, e.ID)
		}
		if e.wasApproved(run.Now) && len(problems[i]) == 0 {
			approved = append(approved, e.ID)
		}
		if state == string(Pending) {
			waiting[e.Renews] = e.ID
		}
	}
	// A renewal may have a narrower match, so its predecessor matches findings until the renewal ends.
	renewed, continued := f.replacedBy(approved), f.replacedBy(valid)
	for i, state := range states {
		if renewed[state.ID] && !continued[state.ID] {
			states[i].State = Closed
		}
	}
	out := slices.Clone(findings)
	if run.Trace != nil {
		run.Trace(out)
	}
	used := f.mark(out, states, run)
	out = append(out, f.faults...)
	for i := range f.Exceptions {
		e := &f.Exceptions[i]
		out = append(out, problems[i]...)
		if !renewed[e.ID] {
			out = append(out, e.reminders(run, states[i], used[i] || run.Used[e.ID], waiting[e.ID])...)
		}
	}
	return out
}

// replacedBy returns the ids of the exceptions that the given ones renew, directly or through earlier renewals.
func (f *File) replacedBy(approved []string) map[string]bool {
	renews := map[string]string{}
	for _, e := range f.Exceptions {
		if e.Renews != "" {
			renews[e.ID] = e.Renews
		}
	}
	return match.Renewed(renews, approved)
}

// wasApproved reports whether the day of an approval has come. The exception may have ended since.
func (e *Exception) wasApproved(now time.Time) bool {
	return e.Decision == Approved && !now.Before(e.DecidedAt)
}

// Holds reports whether the exception with an id is valid, approved and
// unexpired, whatever it matches.
func (f *File) Holds(id string, run Run) bool {
	e := f.Find(id)
	return e != nil && e.State(run.Now) == string(Approved) && len(e.problems(run)) == 0
}

// problems says why an approved, unexpired exception does not waive. Expiry is
// a reminder, since its weight depends on use.
func (e *Exception) problems(run Run) []evctl.Finding {
	state := e.State(run.Now)
	if state == string(Pending) && e.Decision != Pending {
		return []evctl.Finding{e.finding(rules.Invalid, "decided_at", "%s is decided on %s, which is in the future (UTC), so the decision has no effect yet", e.ID, format(e.DecidedAt))}
	}
	if state != string(Approved) {
		return nil
	}
	var out []evctl.Finding
	add := func(rule evctl.Rule, key, message string, args ...any) {
		out = append(out, e.finding(rule, key, message, args...))
	}
	approval := exceptionfile.Approval{ID: e.ID, Owner: e.Owner, Approver: e.Approver}
	if why := approval.ByOwner(); why != "" {
		add(rules.SelfApproved, "approver", "%s", why)
	}
	if why := approval.ByOutsider(run.Approvers); why != "" {
		add(rules.UnapprovedApprover, "approver", "%s", why)
	}
	var limits exceptionfile.Limits
	before := run.Base.Find(e.ID)
	if before == nil || before.Decision != Approved || !before.DecidedAt.Equal(e.DecidedAt) {
		limits = exceptionfile.Limits{MaxDays: run.MaxDays, NeedsURL: run.NeedsURL}
	}
	if limits.RefusesURL(e.URL) {
		add(rules.Invalid, "url", missingURL, e.ID)
	}
	if last := limits.Shorten(e.DecidedAt, LatestExpiry(e.DecidedAt)); e.ExpiresAt.After(last) {
		add(rules.TooLong, "expires_at", "%s was decided on %s and expires on %s; the latest expiry date allowed is %s", e.ID, format(e.DecidedAt), format(e.ExpiresAt), format(last))
	}
	switch {
	case before != nil && before.Decision == Approved && e.ExpiresAt.After(before.ExpiresAt):
		add(rules.Stretched, "expires_at", "%s expires on %s on the base branch, but on %s in this change; restore the date and file a renewal", e.ID, format(before.ExpiresAt), format(e.ExpiresAt))
	case !run.SameChange && !run.Base.approves(e):
		add(rules.SameChange, "decision", "%s", approval.NotMerged())
	}
	return out
}

// reminders are the findings that do not depend on who decided. renewal is the id of a waiting one, or "".
func (e *Exception) reminders(run Run, state evctl.ExceptionState, used bool, renewal string) []evctl.Finding {
	switch {
	case e.Decision == Pending && state.State != Closed && run.Calendar.overdue(e, run.Now):
		return []evctl.Finding{e.finding(rules.Overdue, "filed_at", "%s was filed on %s and is still waiting; the decision was due on %s", e.ID, format(e.FiledAt), format(run.Calendar.Due(e.FiledAt)))}
	case state.State != string(Approved) && state.State != Expired:
		return nil
	}
	note := ""
	if renewal != "" {
		note = "; its renewal " + renewal + " is waiting"
	}
	switch left := daysLeft(e.ExpiresAt, run.Now); {
	case state.State == Expired:
		f := e.finding(rules.Expired, "expires_at", "%s expired on %s%s", e.ID, format(e.ExpiresAt), note)
		if !used && !run.All {
			f.Severity = evctl.Warning
		}
		return []evctl.Finding{f}
	case !used && run.complete(e.Rules) && run.Now.After(e.DecidedAt.AddDate(0, 0, graceDays)):
		return []evctl.Finding{e.finding(rules.Unused, "match", "%s matches no finding", e.ID)}
	case left <= WarningDays:
		return []evctl.Finding{e.finding(rules.Expiring, "expires_at", "%s expires on %s, %s%s", e.ID, format(e.ExpiresAt), within(left), note)}
	}
	return nil
}

func (r Run) complete(ruleIDs []string) bool {
	return r.All && r.Complete != nil && !slices.ContainsFunc(ruleIDs, func(id string) bool { return !r.Complete(id) })
}

// approves reports whether the base branch holds the same approval: a change
// of what it covers, of who decided or of its last day is a new one, and so is
// opening it again.
func (f *File) approves(e *Exception) bool {
	b := f.Find(e.ID)
	return b != nil && b.Decision == Approved && b.ClosedAt.IsZero() &&
		slices.Equal(b.Rules, e.Rules) && b.Match.equal(e.Match) &&
		person.Key(b.Owner) == person.Key(e.Owner) && person.Key(b.Approver) == person.Key(e.Approver) &&
		b.DecidedAt.Equal(e.DecidedAt) && b.ExpiresAt.Equal(e.ExpiresAt)
}

func (m Match) equal(n Match) bool {
	return m.Fingerprint == n.Fingerprint && m.Service == n.Service && m.Subject == n.Subject &&
		m.Path == n.Path && slices.Equal(m.Operations, n.Operations) &&
		slices.Equal(m.Breaks, n.Breaks) && slices.Equal(m.Values, n.Values) && m.Digest == n.Digest && m.Identity == n.Identity
}

func (e *Exception) finding(rule evctl.Rule, key, message string, args ...any) evctl.Finding {
	f := rule.At(e.at(key), message, args...)
	f.Subject = e.ID
	f.Path = "/" + key
	return f
}
