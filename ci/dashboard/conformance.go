package dashboard

import (
	"maps"
	"slices"

	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/internal/output/words"
)

// look is how an outcome is shown: a mark, never without the word.
type look struct {
	Mark string
	Tone tone
}

// Look returns the mark and the tone.
func (o Outcome) Look() look {
	switch o {
	case Pass:
		return look{"✓", good}
	case NotApplicable:
		return look{"–", mute}
	case Waived:
		return look{"w", note}
	case Inconclusive, NotProven:
		return look{"?", warn}
	case Warn:
		return look{"!", warn}
	case Fail:
		return look{"✗", bad}
	case Broken:
		return look{"E", bad}
	}
	return look{"·", mute}
}

// A standing sums up outcomes, of a service or of a clause.
type standing struct {
	Name, Repository string
	Title            string // of a clause
	Counts           map[Outcome]int
	Applies          int // outcomes that say something
	Bars             []span
}

func newStanding(name string) *standing { return &standing{Name: name, Counts: map[Outcome]int{}} }

func (s *standing) add(o Outcome) {
	s.Counts[o]++
	if o != NotApplicable && o != NotConfigured {
		s.Applies++
	}
}

func (s *standing) close() standing {
	var parts []column
	for _, o := range outcomes() {
		if o != NotApplicable && o != NotConfigured {
			parts = append(parts, column{Count: s.Counts[o], Tone: o.Look().Tone})
		}
	}
	s.Bars = stack(s.Applies, parts...)
	return *s
}

// conformance counts the outcomes by service and by clause.
type conformance struct{ Services, ByClause []standing }

func (d *Dashboard) conformance() (c conformance) {
	clauses := map[string]*standing{}
	for _, s := range d.Services {
		row := newStanding(s.Name)
		row.Repository = s.Repository
		for _, v := range s.Verdicts {
			if clauses[v.Clause] == nil {
				clauses[v.Clause] = newStanding(v.Clause)
			}
			clauses[v.Clause].add(v.Outcome)
			row.add(v.Outcome)
		}
		c.Services = append(c.Services, row.close())
	}
	for _, clause := range standard.Clauses() {
		if row := clauses[clause.ID]; row != nil {
			row.Title = clause.Title
		}
	}
	for _, id := range slices.Sorted(maps.Keys(clauses)) {
		c.ByClause = append(c.ByClause, clauses[id].close())
	}
	return c
}

// shownOutcomes returns one outcome for each name that people see.
func shownOutcomes() []Outcome {
	return slices.DeleteFunc(outcomes(), func(o Outcome) bool { return o == NotProven || o == NotConfigured })
}

// Shown counts the outcomes that people see under the name of o.
func (s standing) Shown(o Outcome) (n int) {
	for other, count := range s.Counts {
		if words.State(other) == words.State(o) {
			n += count
		}
	}
	return n
}
