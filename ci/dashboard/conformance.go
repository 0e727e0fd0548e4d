package dashboard

import "slices"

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

// shownOutcomes returns one outcome for each name that people see.
func shownOutcomes() []Outcome {
	return slices.DeleteFunc(outcomes(), func(o Outcome) bool { return o == NotProven || o == NotConfigured })
}
