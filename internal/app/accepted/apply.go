package accepted

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/exceptions/rules"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// A Run is what entries are judged by.
type Run struct {
	Now        time.Time
	Approvers  []string        // of the base branch
	SameChange bool            // the base branch lets a change approve its own entries
	New        map[*Entry]bool // the entries that the base branch lacks in this form
	Landed     bool            // the change is the last commit of the base branch
	// Spent reports whether the base branch has had a break since the entry was made.
	Spent func(*Entry, evctl.Finding) bool
	// Complete reports whether the run would have found a recorded finding.
	Complete func(Record) bool
}

// A Break is a finding with what the gate knows about it.
type Break struct {
	*evctl.Finding
	Subjects  []string // the names that the subject has and may have had
	Inherited bool     // the base branch has the finding too
	Objection string   // why the declared consumers have a say; empty if they have none
}

// An Outcome says what the entries did in a run.
type Outcome struct {
	Findings []evctl.Finding   // about the entries themselves
	Waiting  map[string]*Entry // by fingerprint: the entry that lacks only an approver's decision, or its merge
	Used     map[*Entry]bool   // the entries that cover a finding, or wait to
}

type claim struct {
	*Entry
	record int
}

// Apply marks the breaks that an entry covers. Where an entry names a break and does not
// cover it, the finding says why.
func (s *Set) Apply(breaks []Break, run Run) Outcome {
	out := Outcome{Findings: slices.Clone(s.Faults), Waiting: map[string]*Entry{}, Used: map[*Entry]bool{}}
	claims := map[string][]claim{}
	for _, e := range s.Entries {
		for i, r := range e.Records {
			claims[r.Fingerprint] = append(claims[r.Fingerprint], claim{e, i})
			claims[r.Identity] = append(claims[r.Identity], claim{e, i})
		}
	}
	matched := map[*Entry]bool{}
	for _, b := range breaks {
		var miss evctl.Related
		for _, c := range claimsOn(b, claims) {
			why, waits := c.Records[c.record].excess(b, run), false
			if why == "" {
				matched[c.Entry] = true
				why, waits = c.refusal(b, run)
				if b.Objection != "" && b.Inherited && run.New[c.Entry] { // the finding itself fails no pull request
					out.Findings = append(out.Findings, c.fault(c.position("findings", c.record), b.ID(), "%s", b.Objection))
				}
			}
			switch {
			case why == "" && b.Accepted == nil:
				b.Accepted = &evctl.AcceptedBreak{ID: c.ID, Reason: c.Reason, Approver: c.Approver, New: run.New[c.Entry] || !b.Inherited}
			case waits:
				out.Waiting[b.ID()] = c.Entry
			}
			out.Used[c.Entry] = out.Used[c.Entry] || why == "" || waits
			if why != "" && (miss.Message == "" || run.New[c.Entry] || waits) {
				miss = evctl.Related{Position: c.position("findings", c.record), Message: c.ID + " does not apply to this finding: " + why}
			}
		}
		if b.Accepted != nil {
			delete(out.Waiting, b.ID())
		} else if miss.Message != "" {
			b.Related = append(slices.Clip(b.Related), miss)
		}
	}
	run.SameChange = run.SameChange || run.Landed
	for _, e := range s.Entries {
		if run.New[e] || e.Decision == exceptions.Approved && matched[e] && !out.Used[e] {
			out.Findings = append(out.Findings, e.problems(run)...)
		}
		if !matched[e] && e.shouldMatch(run) {
			f := e.finding(rules.Unused, "findings", "%s matches no finding", e.ID)
			f.Remedy = "delete " + e.File
			out.Findings = append(out.Findings, f)
		}
	}
	return out
}

// claimsOn returns the records that name a break, each once.
func claimsOn(b Break, claims map[string][]claim) []claim {
	var found []claim
	for _, name := range match.Names(*b.Finding) {
		for _, c := range claims[name] {
			if !slices.Contains(found, c) {
				found = append(found, c)
			}
		}
	}
	return found
}

// Records reports whether an entry has a finding's identity, or its fingerprint and digest in a present or an earlier form.
func (s *Set) Records(f evctl.Finding) bool {
	return slices.ContainsFunc(s.Entries, func(e *Entry) bool {
		return slices.ContainsFunc(e.Records, func(r Record) bool { return r.Stored().HasContentOf(f) })
	})
}

// excess describes what a break does beyond the record. It is empty if the record covers the break.
func (r Record) excess(b Break, run Run) string {
	hasRule := slices.ContainsFunc(match.Forms(*b.Finding), func(f evctl.Finding) bool { return f.Rule == r.Rule })
	if !hasRule || !slices.Contains(b.Subjects, r.Subject) {
		return fmt.Sprintf("it records %s in %s", r.Rule, r.Subject)
	}
	scope := r.Stored().Scope
	if (b.Inherited || run.Landed) && len(scope.Breaks) > 0 {
		// A merge may publish versions between the recorded ones and the break: those of another
		// change, or the change's own commits. A version with the accepted content ends the series.
		scope.Breaks = slices.Clone(scope.Breaks)
		for next := slices.Max(scope.Breaks) + 1; slices.Contains(b.Breaks, next); next++ {
			scope.Breaks = append(scope.Breaks, next)
		}
	}
	return scope.Excess(*b.Finding)
}

// refusal says why an entry that records a break does not cover it, or returns "".
func (e *Entry) refusal(b Break, run Run) (why string, waits bool) {
	run.SameChange = run.SameChange || run.Landed && b.Inherited // the approval is on the base branch by now
	switch {
	case b.Objection != "" && (!b.Inherited || run.New[e]):
		return b.Objection, false
	case e.Decision == exceptions.Denied:
		return e.Approver + " denied it", false
	case e.Decision == exceptions.Pending && len(run.Approvers) > 0:
		return "it waits for an approver: " + e.DecideCommand(), true
	case !run.New[e] && (b.Inherited || run.Landed && !run.Spent(e, *b.Finding)): // settled under the approvers and consumers of its time
		return "", false
	case !run.New[e] && e.Decision != exceptions.Approved, !b.Inherited && e.Decision == exceptions.Approved && run.Spent(e, *b.Finding):
		return "it belongs to an earlier change", false
	}
	if problems := e.problems(run); len(problems) > 0 {
		return problems[0].Message, problems[0].Rule == rules.SameChange.ID
	}
	return "", false
}

// DecideCommand returns the command with which an approver approves the entry.
func (e *Entry) DecideCommand() string {
	return "evctl exceptions decide " + e.ID + " --approve --approver NAME"
}

// problems says why the decision of an entry does not count, under the rules for exceptions.
func (e *Entry) problems(run Run) (out []evctl.Finding) {
	add := func(rule evctl.Rule, key, message string, args ...any) {
		out = append(out, e.finding(rule, key, message, args...))
	}
	if e.Decision == "" && len(run.Approvers) > 0 {
		add(rules.Invalid, "decision", "%s needs a decision, because the base branch names approvers; delete it and run evctl accept again", e.ID)
	}
	if e.Decision != exceptions.Approved {
		return out
	}
	if e.DecidedAt > day(run.Now) {
		add(rules.Invalid, "decided_at", "%s is decided on %s, which is in the future (UTC), so the decision has no effect yet", e.ID, e.DecidedAt)
	}
	approval := exceptionfile.Approval{ID: e.ID, Owner: e.Owner, Approver: e.Approver}
	if why := approval.ByOwner(); why != "" {
		add(rules.SelfApproved, "approver", "%s", why)
	}
	if why := approval.ByOutsider(run.Approvers); why != "" {
		add(rules.UnapprovedApprover, "approver", "%s", why)
	}
	if run.New[e] && !run.SameChange {
		add(rules.SameChange, "decision", "%s", approval.NotMerged())
	}
	return out
}

// shouldMatch reports whether the run must have found one of the entry's findings. An entry
// with a decision may come before its change.
func (e *Entry) shouldMatch(run Run) bool {
	merged := !run.New[e] || run.Landed
	return (e.Decision == "" || !run.New[e]) && !slices.ContainsFunc(e.Records, func(r Record) bool {
		return !run.Complete(r) || merged && leavesNoFinding(r.Rule)
	})
}

// State is accepted, or the approvers' decision.
func (e *Entry) State() string { return cmp.Or(string(e.Decision), "accepted") }

func day(t time.Time) string { return t.UTC().Format(time.DateOnly) }
