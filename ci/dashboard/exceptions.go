package dashboard

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/match"
)

// The states of an exception, the most urgent first.
const (
	stateExpired    = "expired"
	stateUnapproved = "unapproved"   // by somebody who is no approver of the group
	stateOverdue    = "overdue"      // filed, and not decided in time
	stateSoon       = "expires soon" // within exceptions.WarningDays
	stateWaiting    = "waiting"
	stateActive     = "active"
	stateRenewed    = "renewed" // replaced by an approved renewal
	stateDenied     = "denied"
	stateClosed     = "closed"
)

// states lists stateUnapproved only where the group's approvers were applied, and stateRenewed only if there is a renewal.
func (d *Dashboard) states() []string {
	all := []string{stateExpired, stateOverdue, stateSoon, stateWaiting, stateActive, stateDenied, stateClosed}
	if slices.ContainsFunc(d.Exceptions, func(e Exception) bool { return e.Renews != "" }) {
		all = slices.Insert(all, slices.Index(all, stateDenied), stateRenewed)
	}
	if d.Group != nil || slices.ContainsFunc(d.Exceptions, func(e Exception) bool { return e.Unapproved }) {
		return slices.Insert(all, 1, stateUnapproved)
	}
	return all
}

const noOwner = "(no owner)"

// An exceptionRow is an exception as of a day.
type exceptionRow struct {
	Exception
	State   string
	Tone    tone
	Left    int  // days until the last day; below zero once it is over
	HasLeft bool // there is a last day that matters
	Age     int  // days since it was filed
	Late    bool // the decision took, or takes, longer than it may
	// OwnerProblem says why somebody who is no approver can have merged the decision.
	OwnerProblem string
	Renewal      string // the id of a renewal that is waiting
}

func (e Exception) row(day Day) exceptionRow {
	r := exceptionRow{Exception: e, Late: e.Took != nil && *e.Took > DecisionLimit}
	r.Left, r.HasLeft = day.To(e.Expires)
	r.Age, _ = e.Filed.To(day)
	r.State, r.Tone = r.state()
	r.HasLeft = r.HasLeft && (e.Closed == "" && e.Decision == "approved" && (!e.Unapproved || r.Left < 0))
	return r
}

func (r exceptionRow) state() (string, tone) {
	switch {
	case r.Closed != "":
		return stateClosed, mute
	case r.Decision == "pending" && r.Late:
		return stateOverdue, bad
	case r.Decision == "pending":
		return stateWaiting, note
	case r.Decision == "denied":
		return stateDenied, mute
	case r.HasLeft && r.Left < 0:
		return stateExpired, bad
	case r.Unapproved:
		return stateUnapproved, bad
	case r.HasLeft && r.Left <= exceptions.WarningDays:
		return stateSoon, warn
	}
	return stateActive, good
}

// Description says what the exception waives or, if its finding is not known, what it matches.
func (r exceptionRow) Description() string {
	if r.Waives.Finding == "" && len(r.Waives.Operations) == 0 {
		return r.Covers
	}
	withoutConsumers := r.Waives
	withoutConsumers.Consumers = nil
	return withoutConsumers.String()
}

// Hits names the consumers that the waived findings break.
func (r exceptionRow) Hits() string { return strings.Join(r.Waives.Consumers, ", ") }

// Effect counts the findings that the exception matches, as "2 waived" or "2 not waived".
func (r exceptionRow) Effect() string {
	return commaList(gap(r.Findings, "waived", "waived"), gap(r.Unwaived, "not waived", "not waived"))
}

// Open reports whether somebody still owes something: a decision or the debt.
func (r exceptionRow) Open() bool {
	return r.State != stateRenewed && r.State != stateDenied && r.State != stateClosed
}

// markRenewed gives the state renewed to the open exceptions that a renewal has replaced, directly or
// through earlier renewals. The state depends on the day and the group's approvers, so no report stores it.
func markRenewed(rows []exceptionRow) {
	type key struct{ repository, id string }
	renews, waiting := map[key]key{}, map[key]string{}
	var approved []key
	for _, r := range rows {
		id, old := key{r.Repository, r.ID}, key{r.Repository, r.Renews}
		if r.State == stateWaiting || r.State == stateOverdue {
			waiting[old] = r.ID
		} else if r.Renews != "" && r.Decision == "approved" {
			renews[id] = old
			if r.State != stateUnapproved {
				approved = append(approved, id)
			}
		}
	}
	renewed := match.Renewed(renews, approved)
	for i, r := range rows {
		id := key{r.Repository, r.ID}
		rows[i].Renewal = waiting[id]
		if renewed[id] && r.Open() && len(r.Branches) == 0 { // a request on a branch may repeat an id
			rows[i].State, rows[i].Tone, rows[i].HasLeft = stateRenewed, mute, false
		}
	}
}

// exceptionRows lists the exceptions, the most urgent first: expired, overdue,
// then by last day.
func (d *Dashboard) exceptionRows() []exceptionRow {
	rows := make([]exceptionRow, len(d.Exceptions))
	problems := d.ownerProblems()
	for i, e := range d.Exceptions {
		rows[i] = e.row(d.Day)
		rows[i].OwnerProblem = problems[e.Repository]
	}
	markRenewed(rows)
	rank := map[string]int{}
	for i, s := range d.states() {
		rank[s] = i
	}
	slices.SortStableFunc(rows, func(a, b exceptionRow) int {
		return cmp.Or(cmp.Compare(rank[a.State], rank[b.State]), cmp.Compare(a.Expires, b.Expires), cmp.Compare(a.Filed, b.Filed))
	})
	return rows
}

// An ownerRow sums up the exceptions of one owner.
type ownerRow struct {
	Owner  string
	Counts map[string]int // by state
	Open   int
	Oldest int // age of the oldest that is open, in days
}

// byOwner sums up open and ended exceptions, the owner with most open first.
func byOwner(rows []exceptionRow) []ownerRow {
	owners := map[string]*ownerRow{}
	for _, r := range rows {
		name := or(r.Owner, noOwner)
		o := owners[name]
		if o == nil {
			o = &ownerRow{Owner: name, Counts: map[string]int{}}
			owners[name] = o
		}
		o.Counts[r.State]++
		if !r.Open() {
			continue
		}
		o.Open++
		o.Oldest = max(o.Oldest, r.Age)
	}
	var out []ownerRow
	for _, name := range slices.Sorted(maps.Keys(owners)) {
		out = append(out, *owners[name])
	}
	slices.SortStableFunc(out, func(a, b ownerRow) int { return cmp.Compare(b.Open, a.Open) })
	return out
}

// decidedInTime counts decisions, and those within the limit.
func decidedInTime(rows []exceptionRow) (inTime, decided int) {
	for _, r := range rows {
		if r.Took == nil || r.Decision == "pending" || r.Unapproved {
			continue
		}
		decided++
		if !r.Late {
			inTime++
		}
	}
	return inTime, decided
}
