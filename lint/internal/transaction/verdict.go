package transaction

import "github.com/evctl/evctl"

// A State is the answer about one write.
type State int

// The states, from the best to the worst.
const (
	Safe State = iota
	Undecided
	Unsafe
)

// A Verdict is a state with its explanation.
type Verdict struct {
	State   State
	Reason  string          // of a safe or undecided verdict
	Remedy  string          // of an undecided verdict; empty if passing the transaction decides it
	Related []evctl.Related // the other function that an unfinished proof needs
}

func undecided(reason, remedy string) Verdict {
	return Verdict{State: Undecided, Reason: reason, Remedy: remedy}
}
