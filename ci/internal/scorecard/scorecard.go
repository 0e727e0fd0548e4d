// Package scorecard holds what the dashboard stores about one service beyond the fields
// of dashboard.Service, which carries a [Card]; see package hidden.
package scorecard

import (
	"errors"
	"slices"

	"github.com/evctl/evctl/ci/internal/requirement"
)

// A Card is the state of a service by requirement and by operation.
type Card struct {
	Requirements []Requirement `json:"requirements,omitempty"` // in the order of requirement.All
	Operations   []Operation   `json:"operations,omitempty"`   // the mutating ones
	Findings     []Finding     `json:"findings,omitempty"`
}

// Validate checks a stored card: it lists every requirement in order, or none.
func (c Card) Validate() error {
	if len(c.Requirements) > 0 && !slices.EqualFunc(c.Requirements, Unknown(), func(a, b Requirement) bool { return a.Number == b.Number }) {
		return errors.New("want the requirements 1 to 7, in order")
	}
	return nil
}

// A Requirement is the state of one of the seven requirements.
type Requirement struct {
	Number int               `json:"number"`
	State  requirement.State `json:"state"`
	Basis  string            `json:"basis,omitempty"`  // of Holds: declared, read or proven
	Proven bool              `json:"proven,omitempty"` // of Holds: the clauses that need the running service
	Waived bool              `json:"waived,omitempty"`
}

// An Operation is a mutating operation and its state over all requirements.
type Operation struct {
	Name         string            `json:"name"`
	State        requirement.State `json:"state"`
	Money        bool              `json:"moneyMoving,omitempty"`
	Unclassified bool              `json:"unclassified,omitempty"` // the contract does not say whether it moves money
}

// A Finding is a failure, or the next step for a requirement that is not known.
type Finding struct {
	Requirement int               `json:"requirement,omitempty"` // 0: outside the seven
	State       requirement.State `json:"state"`
	Clause      string            `json:"clause,omitempty"`
	Message     string            `json:"message"`
	Location    string            `json:"location,omitempty"` // file:line:column
	URL         string            `json:"url,omitempty"`      // of the location
	Fix         string            `json:"fix,omitempty"`
}

// Unknown returns the requirements of a service about which nothing is known.
func Unknown() []Requirement {
	var list []Requirement
	for _, r := range requirement.All() {
		list = append(list, Requirement{Number: r.Number, State: requirement.NotKnown})
	}
	return list
}

// RequirementOf returns the number of the requirement that a clause belongs to, or 0.
func RequirementOf(clause string) int {
	for _, r := range requirement.All() {
		if r.Has(clause) {
			return r.Number
		}
	}
	return 0
}
