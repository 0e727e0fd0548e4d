package dashboard

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/contracts/standard"
	textfmt "github.com/evctl/evctl/internal/text"
)

// A goal is one of the standard's success metrics and where it stands.
type goal struct {
	ID     string `json:"id"`
	Name   string `json:"name"`
	Target string `json:"target"`
	State  string `json:"state"` // met, missed, at risk, not yet, not known
	Value  string `json:"value"`
	Detail string `json:"detail,omitempty"`
	Tone   tone   `json:"-"`
}

func met(g goal, ok bool) goal {
	g.State, g.Tone = "met", good
	if !ok {
		g.State, g.Tone = "missed", bad
	}
	return g
}

// noData is the value of a goal that nothing measures.
const noData = "no data"

func unknown(g goal, missing string) goal {
	g.State, g.Tone, g.Value, g.Detail = "not known", mute, noData, missing
	return g
}

// withGaps names what a goal's value leaves out. A goal with a gap is never met.
func withGaps(g goal, gaps ...string) goal {
	for _, gap := range gaps {
		if gap == "" {
			continue
		}
		g.Detail = strings.TrimPrefix(g.Detail+"; "+gap, "; ")
		if g.State == "met" {
			g.State, g.Tone = "not known", mute
		}
	}
	return g
}

// gap describes n missing things; none is no gap.
func gap(n int, one, many string) string {
	if n <= 0 {
		return ""
	}
	return textfmt.Count(n, one, many)
}

// repositoryGap counts the repositories whose services are not known.
func (d *Dashboard) repositoryGap() string {
	absent := map[string]bool{}
	for _, r := range d.Repositories {
		absent[r.Name] = true
	}
	for _, s := range d.Services {
		delete(absent, s.Repository)
	}
	return gap(len(absent), "repository has no checked contract", "repositories have no checked contract")
}

// withSilent adds the gap of the services that a measured goal does not cover.
func (d *Dashboard) withSilent(g goal, covered map[serviceKey]bool) goal {
	silent := 0
	for _, s := range d.Services {
		if !covered[serviceKey{s.Repository, s.Name}] {
			silent++
		}
	}
	return withGaps(g, gap(silent, "service lacks data", "services lack data"), d.repositoryGap())
}

// goals are the success metrics in the order of the standard. What is not known says
// what is missing.
func (d *Dashboard) goals() []goal {
	return []goal{
		d.coverage(goal{ID: "money-moving", Name: "Money-moving operations that comply", Target: "all, 2 quarters after adoption"}, true),
		d.coverage(goal{ID: "mutating", Name: "Mutating operations that comply", Target: "all, 4 quarters after adoption"}, false),
		d.duplicates(), d.unknownOutcomes(), d.retries(), d.decisions(),
	}
}

func (d *Dashboard) decisions() goal {
	rows, late := d.exceptionRows(), 0
	for _, r := range rows {
		if r.State == stateOverdue {
			late++
		}
	}
	inTime, decided := decidedInTime(rows)
	g := goal{ID: "decisions", Name: "Exceptions decided in time", Target: fmt.Sprintf("within %d business days", DecisionLimit),
		Value: share(inTime, decided+late, ""), Detail: gap(late, "decision is overdue", "decisions are overdue")}
	if decided+late == 0 {
		return unknown(g, "no exception with a filing date has been decided")
	}
	unread := 0
	for _, r := range d.Repositories {
		if r.isUnchecked() || r.From != "" && r.Day == "" { // a report of evctl check lists only some exceptions
			unread++
		}
	}
	return withGaps(met(g, inTime == decided+late), gap(unread, "repository's exceptions are not known", "repositories' exceptions are not known"))
}

// coverage judges the mutating operations, or those that move money, by their deadline.
func (d *Dashboard) coverage(g goal, money bool) goal {
	var sum operationCounts
	var due Day
	unlisted := 0
	for _, s := range d.Services {
		card, stored := s.card(), s.Mutating
		if money {
			stored = s.Money
		}
		c := countOperations(card, stored, money)
		sum = sum.plus(c)
		if stored != nil && stored.Due != "" && (due == "" || stored.Due < due) {
			due = stored.Due
		}
		if c.Total == 0 && len(card.Operations) == 0 && card.Requirements[0].State != standard.NotApplicable {
			unlisted++
		}
	}
	g.Value = share(sum.Comply, sum.Total, "")
	failing := gap(sum.Fail, "operation fails", "operations fail")
	switch {
	case sum.Total == 0:
		g = unknown(g, "no contract lists such operations")
	case sum.Fail == 0:
		g = met(g, true)
	case due == "":
		g.State, g.Tone, g.Detail = "not yet", warn, failing+"; org.adopted is not set"
	case d.Day <= due:
		g.State, g.Tone, g.Detail = "not yet", warn, failing+"; the deadline is "+string(due)
	default:
		g.Detail = failing + "; the deadline was " + string(due)
		g = met(g, false)
	}
	return withGaps(g, gap(sum.Unknown(), "operation has no evidence yet", "operations have no evidence yet"), gap(sum.Unclassified, "operation is unclassified", "operations are unclassified"),
		gap(unlisted, "service lists no operations", "services list no operations"), d.repositoryGap())
}

type serviceKey struct{ repository, name string }

// reporting returns the services that report every one of the measures.
func (d *Dashboard) reporting(names ...string) map[serviceKey]bool {
	type measure struct {
		serviceKey
		name string
	}
	has, services := map[measure]bool{}, map[serviceKey]bool{}
	for _, m := range d.Measures {
		key := serviceKey{m.Repository, m.Service}
		has[measure{key, m.Name}] = true
		if !slices.ContainsFunc(names, func(name string) bool { return !has[measure{key, name}] }) {
			services[key] = true
		}
	}
	return services
}

// sum adds up a measure over some services.
func (d *Dashboard) sum(name string, services map[serviceKey]bool) (total float64) {
	for _, m := range d.Measures {
		if m.Name == name && services[serviceKey{m.Repository, m.Service}] {
			total += m.Value
		}
	}
	return total
}

func (d *Dashboard) duplicates() goal {
	g := goal{ID: "duplicates", Name: "Suspected duplicate effects", Target: "0 per quarter"}
	services := d.reporting(Duplicates)
	sum := d.sum(Duplicates, services)
	if len(services) == 0 {
		return unknown(g, "no service reports dup_detector_suspected_duplicates_total")
	}
	g.Value, g.Detail = number(sum), "since the counters started, across "+textfmt.Count(len(services), "service", "services")
	return d.withSilent(met(g, sum == 0), services)
}

// enough is how many operations it takes to judge one in a hundred thousand.
const enough = 100_000

func (d *Dashboard) unknownOutcomes() goal {
	g := goal{ID: "unknown-outcomes", Name: "Outcomes unknown for more than 24 hours", Target: "under 0.001 % of operations"}
	some, both := d.reporting(Unknown), d.reporting(Unknown, Operations)
	old, operations := d.sum(Unknown, both), d.sum(Operations, both)
	switch {
	case len(some) == 0:
		return unknown(g, "no service reports ops_unknown_outcome_total with an age_bucket over 24 hours")
	case len(both) == 0:
		return unknown(g, number(d.sum(Unknown, some))+" unknown outcomes, but none of their services sets metrics.operationsTotal")
	case operations < enough:
		return unknown(g, fmt.Sprintf("%s of %s operations; at least %s operations are needed to measure the rate", number(old), number(operations), number(enough)))
	}
	percent := old / operations * 100
	g.Value = strconv.FormatFloat(percent, 'g', 2, 64) + " %"
	g.Detail = number(old) + " of " + number(operations) + " operations, across " + textfmt.Count(len(both), "service", "services")
	return d.withSilent(withGaps(met(g, percent < 0.001), gap(len(some)-len(both), "service sets no metrics.operationsTotal", "services set no metrics.operationsTotal")), some)
}

// retryLimit is the share of calls that may be retries.
const retryLimit = 0.10

// retries judges the fleet by its edges: if every edge is below the limit, so
// is their weighted mean; if not, the mean cannot be told from ratios.
func (d *Dashboard) retries() goal {
	g := goal{ID: "retries", Name: "Calls that are retries", Target: "under 10 % fleet-wide"}
	var worst Measure
	edges, over, callees := 0, 0, map[string]bool{}
	for _, m := range d.Measures {
		if m.Name != RetryRatio {
			continue
		}
		_, callee, _ := strings.Cut(m.Edge, " → ")
		callees[callee] = true
		if edges++; m.Value >= retryLimit {
			over++
		}
		if edges == 1 || m.Value > worst.Value {
			worst = m
		}
	}
	if edges == 0 {
		return unknown(g, "no service reports rpc_retry_ratio")
	}
	g.Detail = fmt.Sprintf("the highest of %s: %s", textfmt.Count(edges, "edge", "edges"), or(worst.Edge, worst.Service))
	g.Value = strconv.FormatFloat(worst.Value*100, 'g', 3, 64) + " % at most"
	if over > 0 {
		g.State, g.Tone = "at risk", warn
		g.Detail += "; " + textfmt.Count(over, "edge is", "edges are") + " at 10 % or more; the fleet-wide ratio cannot be computed from per-edge ratios"
		return g
	}
	covered := d.reporting(RetryRatio)
	for _, s := range d.Services {
		if callees[s.Name] { // its callers measure the calls to it
			covered[serviceKey{s.Repository, s.Name}] = true
		}
	}
	return d.withSilent(met(g, true), covered)
}

// number writes a number as people read it: 1 234 567.
func number(f float64) string {
	text := strconv.FormatFloat(f, 'f', -1, 64)
	if f != float64(int64(f)) || f < 10_000 && f > -10_000 {
		return text
	}
	for i := len(text) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "\u202f" + text[i:]
	}
	return text
}
