package dashboard

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/internal/output/words"
)

// A Cause says why a state is not known. It is empty if a report does not tell.
type Cause string

// The causes.
const (
	NotActed   Cause = "team"  // an input or a test is missing, damaged or too old
	Unreadable Cause = "evctl" // the input is there, and evctl cannot decide it
)

// label words a state that is not known by its cause.
func label(state standard.State, cause Cause) (string, tone) {
	if state == standard.NotKnown && cause == Unreadable {
		return "evctl cannot read", mute
	}
	if state == standard.NotKnown && cause == NotActed {
		return words.NoEvidence, warn
	}
	return words.State(state), toneOf(state)
}

// A Step is one thing that keeps operations of a service from complying.
type Step struct {
	Clause     string         `json:"clause,omitempty"` // the first that needs it; empty if evidence has ended since the report
	Test       string         `json:"test,omitempty"`   // that the step is: probe or full-replay
	State      standard.State `json:"state"`
	Cause      Cause          `json:"cause,omitempty"`
	Message    string         `json:"message"`
	Fix        string         `json:"fix,omitempty"`   // how the result reaches a fleet
	Operations int            `json:"operations"`      // that wait for it
	Alone      int            `json:"alone,omitempty"` // of those, the ones that wait for nothing else
}

// steps returns those of the card. A report of release 0.2 has none, and its findings stand for them:
// each may hold back every operation that does not comply.
func (s Service) steps() []Step {
	if s.Steps != nil {
		return s.Steps
	}
	card, steps := s.card(), []Step{}
	c := countOperations(card, s.Mutating, false)
	for _, f := range card.Findings {
		step := Step{Clause: f.Clause, State: f.State, Message: f.Message, Operations: c.Fail}
		if f.State != standard.Fails {
			step.Cause, step.Operations = s.causeOf(f), c.Total-c.Comply
		}
		if f.Requirement > 0 && f.Clause != "" && step.Operations > 0 && !slices.ContainsFunc(steps, func(o Step) bool { return o.Clause == f.Clause }) {
			steps = append(steps, step)
		}
	}
	return steps
}

func (s Step) action() string { return requirement.Action(s.State, s.Clause, s.Test) }

// distinctSteps keeps the largest step of each action. Reports of earlier releases repeat an action for the same operations.
func distinctSteps(steps []Step) (distinct []Step) {
	for _, step := range steps {
		i := slices.IndexFunc(distinct, func(other Step) bool { return other.action() == step.action() })
		if i < 0 {
			distinct = append(distinct, step)
		} else if step.Operations > distinct[i].Operations {
			distinct[i] = step
		}
	}
	return distinct
}

// causeOf returns a finding's cause. In a report of release 0.2, the outcome of its clause tells.
func (s Service) causeOf(f Finding) Cause {
	i := slices.IndexFunc(s.Verdicts, func(v Verdict) bool { return v.Clause == f.Clause })
	switch {
	case f.Cause != "" || f.State != standard.NotKnown || i < 0:
		return f.Cause
	case s.Verdicts[i].Outcome == Inconclusive:
		return Unreadable
	}
	return NotActed
}

// A stepRow is the same step in several services.
type stepRow struct {
	Title, Example    string
	Fix               string
	State             string
	Tone              tone
	Operations, Alone int
	services          []string
	addsKey           bool
	most              int // operations of the service in Example
	rank              int // among equals: a test, which settles several clauses, then a fix, then by requirement
}

const maxSteps = 3

// nextSteps returns the steps that the most operations wait for. A missing key comes first, because other steps need the key.
func (d *Dashboard) nextSteps() (rows []stepRow) {
	titles, index := map[string]string{}, map[[2]string]int{}
	for _, c := range standard.Clauses() {
		titles[c.ID] = ": " + c.Title
	}
	for _, s := range d.Services {
		for _, step := range distinctSteps(s.steps()) {
			row := stepRow{Title: step.action(), addsKey: step.State == standard.Fails && step.Clause == "KEY-001"}
			switch {
			case step.State == standard.Fails:
				row.Title += titles[step.Clause]
			case step.Clause == "":
				row.Title = "Renew the evidence and the report"
			case step.Test != "" || requirement.Proof(step.Clause) != "":
				row.rank = -1
			default:
				row.Title += titles[step.Clause]
				row.rank = requirement.NumberOf(step.Clause)
			}
			row.State, row.Tone = label(step.State, step.Cause)
			key := [2]string{row.Title, row.State}
			if _, seen := index[key]; !seen {
				index[key], rows = len(rows), append(rows, row)
			}
			r := &rows[index[key]]
			r.Operations, r.Alone, r.services = r.Operations+step.Operations, r.Alone+step.Alone, append(r.services, s.Name)
			r.Fix = cmp.Or(r.Fix, step.Fix)
			if step.Operations > r.most {
				r.most, r.Example = step.Operations, s.Name+": "+step.Message
			}
		}
	}
	slices.SortStableFunc(rows, func(a, b stepRow) int {
		return cmp.Or(cmp.Compare(b.Operations, a.Operations), cmp.Compare(b.Alone, a.Alone), cmp.Compare(a.rank, b.rank))
	})
	rows = slices.Concat(where(rows, func(r stepRow) bool { return r.addsKey }), where(rows, func(r stepRow) bool { return !r.addsKey }))
	return rows[:min(len(rows), maxSteps)]
}

// Services names the first services, and counts the others.
func (r stepRow) Services() string { return firstOf(r.services, 4) }
