package idempotency

import (
	"encoding/json"
	"slices"
)

// A step is stored in a list as the recovery state. A handler of Checkpoint that expects an object
// cannot decode a list, and so does not resume the operation.
type step struct {
	Name   string          `json:"named_step"`
	IsCall bool            `json:"call,omitzero"`
	Result json.RawMessage `json:"result,omitzero"` // nil while the outcome of a call is unknown
}

// A journal holds the committed steps of an operation, and how far one attempt has come.
type journal struct {
	stored  []step
	passed  int   // the number of steps that have returned their result
	running *step // stays set after a failure
	failure error // of the running step's function
}

// journalOf returns an empty journal for a state that Checkpoint has saved.
func journalOf(point string, state []byte) journal {
	var steps []step
	if json.Unmarshal(state, &steps) != nil || len(steps) == 0 || steps[len(steps)-1].Name != point {
		return journal{}
	}
	return journal{stored: steps}
}

func (j *journal) inUse() bool { return len(j.stored) > 0 || j.running != nil }

// enter returns the stored result of the next step, or nil if it has none.
func (j *journal) enter(s step) (json.RawMessage, error) {
	switch {
	case s.Name == "" || !storable(s.Name):
		return nil, misuse("a step needs a name, in UTF-8")
	case j.running != nil:
		return nil, misuse("step %q starts inside step %q; run one after the other", s.Name, j.running.Name)
	case slices.ContainsFunc(j.stored[:j.passed], func(earlier step) bool { return earlier.Name == s.Name }):
		return nil, misuse("two steps have the name %q; in a loop, add the item's id to the name", s.Name)
	}
	j.running = &s
	if j.passed == len(j.stored) {
		return nil, nil
	}
	next := j.stored[j.passed]
	if next.Name != s.Name || next.IsCall != s.IsCall {
		return nil, misuse("it runs step %q where an earlier attempt committed %q; keep the names, kinds and order of steps", s.Name, next.Name)
	}
	return next.Result, nil
}

func (j *journal) leave() {
	j.running = nil
	j.passed++
}

// with returns the steps to store for the running one.
func (j *journal) with(running step) []step {
	return append(slices.Clone(j.stored[:j.passed]), running)
}

// checkFinal returns why a response with this status must not end the operation, or nil.
func (j *journal) checkFinal(status int) error {
	switch {
	case j.failure != nil && len(j.stored) == 0 && status >= 400:
		return nil // the request has had no effect
	case j.failure != nil:
		return misuse("it answered %d after the failure of %w", status, j.failure)
	case j.running != nil:
		return misuse("it answered %d although step %q has not returned", status, j.running.Name)
	case j.passed < len(j.stored):
		return misuse("it answered %d without reaching step %q of an earlier attempt; decide only by the request and the results of steps", status, j.stored[j.passed].Name)
	}
	return nil
}
