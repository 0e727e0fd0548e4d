package dashboard

import (
	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts/standard"
)

// A Card is the state of a service by requirement and by operation.
type Card struct {
	Requirements []Requirement `json:"requirements,omitempty"` // 1 to 7, or none
	Operations   []Operation   `json:"operations,omitempty"`   // the mutating ones
	Findings     []Finding     `json:"findings,omitempty"`
	Steps        []Step        `json:"steps,omitempty"`
}

// A Requirement is the state of one of the seven requirements.
type Requirement struct {
	Number int            `json:"number"`
	State  standard.State `json:"state"`
	Basis  string         `json:"basis,omitempty"`  // of Holds: declared, read or proven
	Proven bool           `json:"proven,omitempty"` // of Holds: the clauses that need the running service
	Waived bool           `json:"waived,omitempty"`
	Until  Day            `json:"until,omitempty"` // of Holds: the last day of the evidence that ends first
	// Analyzer says that the pass rests on the report of a team's own analyzer.
	Analyzer bool `json:"analyzer,omitempty"`
}

// An Operation is a mutating operation and its state over all requirements.
type Operation struct {
	Name         string         `json:"name"`
	State        standard.State `json:"state"`
	Money        bool           `json:"moneyMoving,omitempty"`
	Unclassified bool           `json:"unclassified,omitempty"` // the contract does not say whether it moves money
	Until        Day            `json:"until,omitempty"`        // see Requirement
}

// A Finding is a failure, or the next step for a requirement that is not known.
type Finding struct {
	Requirement int            `json:"requirement,omitempty"` // 0: outside the seven
	State       standard.State `json:"state"`
	Cause       Cause          `json:"cause,omitempty"` // of NotKnown
	Clause      string         `json:"clause,omitempty"`
	Message     string         `json:"message"`
	Location    string         `json:"location,omitempty"` // file:line:column
	URL         string         `json:"url,omitempty"`      // of the location
	Fix         string         `json:"fix,omitempty"`
}

// UnknownRequirements returns the requirements of a service about which nothing is known.
func UnknownRequirements() []Requirement {
	var list []Requirement
	for _, r := range requirement.All() {
		list = append(list, Requirement{Number: r.Number, State: standard.NotKnown})
	}
	return list
}
