package dashboard

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl/ci/internal/adoption"
	textfmt "github.com/evctl/evctl/internal/text"
)

// An adoptionState is the wording of a repository without evctl.
type adoptionState struct {
	value, label, fix string
	tone              tone
}

func adoptionStates() []adoptionState {
	return []adoptionState{
		{adoption.Lost, "had evctl and lost it", "Restore evctl.yaml from git, or run evctl init and commit its files.", bad},
		{adoption.None, "not adopted", "Run evctl init in the repository, and commit its files.", warn},
	}
}

// lacksEvctl returns the state of a fleet's repository that has no configuration.
func (r Repository) lacksEvctl() (adoptionState, bool) {
	states := adoptionStates()
	i := slices.IndexFunc(states, func(s adoptionState) bool { return s.value == r.Adoption })
	if i < 0 {
		return adoptionState{}, false
	}
	return states[i], true
}

func (r Repository) hasNothingToCheck() bool {
	for _, family := range r.Families {
		for _, count := range family.Counts {
			if count > 0 {
				return false
			}
		}
	}
	return r.Adoption != "" && r.Unjudged == "" && r.Summary.Error+r.Summary.Warning == 0
}

// withAdoption puts the lack of evctl before the result of the check with the defaults.
func (row sourceRow) withAdoption() sourceRow {
	if row.hasNothingToCheck() {
		row.State, row.Tone = "nothing to check", mute
	}
	state, lacks := row.lacksEvctl()
	if !lacks {
		return row
	}
	if row.Tone == good {
		row.State = state.label
	} else {
		row.State = state.label + ", " + row.State
	}
	if row.Summary.Error == 0 {
		row.Tone = state.tone
	}
	return row
}

// HasAssumed reports whether any repository was judged under an assumed configuration.
func (p page) HasAssumed() bool {
	return slices.ContainsFunc(p.Repositories, func(r Repository) bool { return r.Assumed })
}

// IsAssumed reports whether a repository was judged under an assumed configuration.
func (p page) IsAssumed(name string) bool {
	return slices.ContainsFunc(p.Repositories, func(r Repository) bool { return r.Assumed && r.Name == name })
}

// adoptionNotices counts the repositories without evctl, by state.
func (p page) adoptionNotices() (notices []notice) {
	for _, state := range adoptionStates() {
		var names []string
		for _, r := range p.Repositories {
			if r.Adoption == state.value {
				names = append(names, r.Name)
			}
		}
		if len(names) > 0 {
			all := textfmt.Count(len(p.Repositories), "repository", "repositories")
			count := fmt.Sprintf("%d of %s %s: %s.", len(names), all, state.label, firstOf(names, 4))
			notices = append(notices, notice{Text: count, Fix: state.fix, Tone: state.tone})
		}
	}
	return notices
}
