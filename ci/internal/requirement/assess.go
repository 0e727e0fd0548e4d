package requirement

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
)

// A Status is a state with its reason.
type Status struct {
	State    standard.State `json:"state"`
	Evidence verdict.Basis  `json:"basis,omitempty"`    // Holds: the weakest
	Proven   bool           `json:"proven,omitempty"`   // Holds: tests of the running service proved the clauses that need them
	Analyzer bool           `json:"analyzer,omitempty"` // Holds: a clause rests on the team's own analyzer
	Clause   string         `json:"clause,omitempty"`   // Fails, NotKnown: the clause that decides
	Next     string         `json:"next,omitempty"`     // Fails: what is wrong; NotKnown: the next step
	Waived   bool           `json:"waived,omitempty"`   // Fails: exceptions cover every failure
	Unproven bool           `json:"unproven,omitempty"` // NotKnown: only tests of the running service are missing

	Verdict *verdict.Verdict `json:"-"` // the one that decides; nil if there is none
}

// An Assessment is the standing of one service.
type Assessment struct {
	Status                   // over all requirements
	Requirements []Status    `json:"requirements"` // in the order of All
	Operations   []Operation `json:"operations"`   // the mutating ones
}

// An Operation is judged by the verdicts about itself and about its service.
type Operation struct {
	Name         string `json:"name"`
	Money        bool   `json:"moneyMoving"`
	Unclassified bool   `json:"unclassified,omitempty"` // the contract does not list it
	Status
	Requirements []Status `json:"requirements"` // in the order of All

	unchecked bool // no rule has checked it
}

// Assess sums up all verdicts about one service. Every report counts the operations of the result.
// For unclassified, see contracts.Service.
func Assess(verdicts []verdict.Verdict, unclassified ...string) Assessment {
	a := Assessment{Operations: []Operation{}}
	byClause := map[string][]*verdict.Verdict{}
	isOperation := map[string]bool{}
	for i := range verdicts {
		v := &verdicts[i]
		byClause[v.Clause] = append(byClause[v.Clause], v)
		if v.CountsOperation() && !isOperation[v.Item] {
			isOperation[v.Item] = true
			a.Operations = append(a.Operations, Operation{Name: v.Item, Money: v.Money})
		}
	}
	a.Status, a.Requirements = assess(byClause, func(id string) []*verdict.Verdict { return byClause[id] })
	type place struct{ clause, operation string }
	worst := map[place]int{} // the first verdict of the lowest rank; those about the service have no operation
	for i := range verdicts {
		if verdicts[i].Handler {
			continue
		}
		at := place{clause: verdicts[i].Clause}
		if isOperation[verdicts[i].Item] {
			at.operation = verdicts[i].Item
		}
		if other, seen := worst[at]; !seen || statusOf(&verdicts[i]).Rank() < statusOf(&verdicts[other]).Rank() {
			worst[at] = i
		}
	}
	for i := range a.Operations {
		o := &a.Operations[i]
		o.Status, o.Requirements = assess(byClause, func(id string) (counted []*verdict.Verdict) {
			var found []int
			for _, at := range []place{{id, ""}, {id, o.Name}} {
				if i, ok := worst[at]; ok {
					found = append(found, i)
				}
			}
			for _, i := range slices.Sorted(slices.Values(found)) {
				counted = append(counted, &verdicts[i])
			}
			return counted
		})
	}
	a.addUnclassified(unclassified)
	a.Operations = slices.DeleteFunc(a.Operations, func(o Operation) bool { return o.State == standard.NotApplicable })
	return a
}

// addUnclassified marks the named operations, and adds those without a verdict as not known.
func (a *Assessment) addUnclassified(names []string) {
	index := map[string]int{}
	for i, o := range a.Operations {
		index[o.Name] = i
	}
	status := Status{State: standard.NotKnown, Clause: "KEY-001", Next: "list each PUT and DELETE in spec.operations, with its effects if it has any"}
	for _, name := range names {
		if i, assessed := index[name]; assessed {
			a.Operations[i].Unclassified = true
			continue
		}
		each := slices.Repeat([]Status{status}, len(a.Requirements))
		a.Operations = append(a.Operations, Operation{Name: name, Unclassified: true, Status: status, Requirements: each, unchecked: true})
	}
}

// assess judges each clause by those of its verdicts that count.
func assess(byClause map[string][]*verdict.Verdict, counted func(clause string) []*verdict.Verdict) (overall Status, each []Status) {
	clause := func(id string) Status {
		if len(byClause[id]) == 0 {
			return Status{State: standard.NotKnown, Clause: id, Next: "no verdict on " + id}
		}
		status := Status{State: standard.NotApplicable}
		for _, v := range counted(id) {
			status = worse(status, statusOf(v))
		}
		return status
	}
	overall = Status{State: standard.NotApplicable}
	for _, r := range All() {
		status := r.status(clause, byClause[r.Rules[0]])
		if r.needsKey() && status.State != standard.NotApplicable {
			status = worse(status, missingKey(clause("KEY-001")))
		}
		overall, each = worse(overall, status), append(each, status)
	}
	overall.Proven = overall.State == standard.Holds && slices.ContainsFunc(each, func(s Status) bool { return s.Proven })
	return overall, each
}

// missingKey returns the failure that the status of KEY-001 passes on to the requirements that need a key.
// It is not applicable if the service may take a key.
func missingKey(key Status) Status {
	if key.Verdict == nil || !key.Verdict.Keyless {
		return Status{State: standard.NotApplicable}
	}
	key.Next = "no operation takes a key; meet requirement 1 first"
	return key
}

// status combines the requirement's clauses. lead are the verdicts of the first.
func (r Requirement) status(clause func(id string) Status, lead []*verdict.Verdict) Status {
	status := Status{State: standard.NotApplicable}
	for _, id := range r.Rules {
		if Proof(id) == "" {
			status = worse(status, clause(id))
		}
	}
	for _, id := range slices.Concat(r.Rules, r.Related) {
		if s := clause(id); s.State == standard.Fails {
			status = worse(status, s)
		}
	}
	exempt := len(lead) == 1 && lead[0].Item == "" && lead[0].Outcome == verdict.NotApplicable
	if status.State == standard.NotApplicable || exempt && status.State != standard.Fails {
		return Status{State: standard.NotApplicable}
	}
	proven := false
	for _, id := range r.Rules {
		if Proof(id) == "" {
			continue
		}
		s := clause(id)
		if s.State == standard.NotKnown {
			reason := "needs " + Proof(id)
			if s.Verdict != nil && s.Verdict.Outcome != verdict.Pass {
				reason = s.Verdict.Message
			}
			s.Unproven, s.Next = true, reason
		}
		status, proven = worse(status, s), proven || s.State == standard.Holds
	}
	status.Proven = proven && status.State == standard.Holds
	return status
}

// Basis says what a requirement that holds rests on, such as "read and proven".
func Basis(weakest string, proven bool) string {
	if proven && weakest != string(verdict.Proven) {
		return weakest + " and proven"
	}
	return weakest
}

func statusOf(v *verdict.Verdict) Status {
	s := Status{State: standard.NotKnown, Clause: v.Clause, Next: v.Message, Verdict: v}
	switch evidence := cmp.Or(v.Basis, verdict.Declared); v.Outcome {
	case verdict.NotApplicable:
		return Status{State: standard.NotApplicable}
	case verdict.Fail, verdict.Waived:
		s.State, s.Waived = standard.Fails, v.Outcome == verdict.Waived
	case verdict.Pass, verdict.Warn:
		if evidence == verdict.Proven || Declarative(v.Clause) || evidence == verdict.Read && Proof(v.Clause) == "" {
			return Status{State: standard.Holds, Evidence: evidence, Analyzer: v.Analyzer}
		}
		s.Next = "only declared: " + v.Message + "; give evctl the code or configuration that shows it"
	default:
		if v.Absence != nil && v.Absence() != "" {
			s.State, s.Next = standard.Fails, v.Absence()
		}
	}
	return s
}

// Rank orders statuses: the worse one has the lower rank.
func (s Status) Rank() int {
	return slices.Index([]bool{
		s.Verdict != nil && s.Verdict.Outcome == verdict.Fail, // before an absence, which fails no check
		s.State == standard.Fails && !s.Waived, s.State == standard.Fails,
		s.State == standard.NotKnown && !s.Unproven, s.State == standard.NotKnown,
		s.Evidence == verdict.Declared, s.Analyzer, s.Evidence == verdict.Read, s.State == standard.Holds, true,
	}, true)
}

// worse returns the worse status; of equals, the first. If both hold, the result rests on an analyzer if either does.
func worse(a, b Status) Status {
	if b.Rank() < a.Rank() {
		a, b = b, a
	}
	a.Analyzer = a.State == standard.Holds && (a.Analyzer || b.Analyzer)
	return a
}
