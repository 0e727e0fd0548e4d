package idempotency

import (
	"encoding/json"
	"slices"
	"strconv"
)

// A step is stored in a list as the recovery state. A handler of Checkpoint that expects an object
// cannot decode a list, and so does not resume the operation.
type step struct {
	Name   string          `json:"named_step"`
	IsCall bool            `json:"call,omitzero"`
	Result json.RawMessage `json:"result,omitzero"` // nil while the outcome of a call is unknown
	// Omitted has the fields of the result's type that Result leaves out, as with omitempty.
	// It is nil if Result has no struct, or if release 0.4 has stored it.
	Omitted []string `json:"omitted,omitzero"`
	// Version is set only in an entry of its own before the first step, for a version above 1.
	// Release 0.4 takes that entry for an unknown step, and so does not resume the operation.
	Version int `json:"version,omitzero"`
}

// A journal holds the committed steps of an operation, and how far one attempt has come.
type journal struct {
	stored  []step
	passed  int   // the number of steps that have returned their result
	running *step // stays set after a failure
	failure error // of the running step's function

	version      int  // of the handler that began the operation; 0 in a first attempt that has not asked
	versionAsked bool // this attempt has called Version
}

// journalOf returns a journal without steps for a state that Checkpoint has saved.
func journalOf(point string, state []byte) journal {
	var steps []step
	if json.Unmarshal(state, &steps) != nil || len(steps) == 0 || steps[len(steps)-1].Name != point {
		return journal{version: 1}
	}
	if version := steps[0].Version; version > 1 {
		return journal{stored: steps[1:], version: version}
	}
	return journal{stored: steps, version: 1}
}

// state returns the recovery state for a list of steps.
func (j *journal) state(steps []step) []step {
	if j.version <= 1 {
		return steps
	}
	return append([]step{{Name: "version " + strconv.Itoa(j.version), Version: j.version}}, steps...)
}

func (j *journal) inUse() bool { return len(j.stored) > 0 || j.running != nil }

// enter returns the next step as it is stored. A step that is to run has no result.
func (j *journal) enter(s step) (step, error) {
	switch {
	case j.version > 1 && !j.versionAsked:
		return s, misuse("the operation began with version %d, and the handler does not call Version; deploy a handler with that version", j.version)
	case s.Name == "" || !storable(s.Name):
		return s, misuse("a step needs a name, in UTF-8")
	case j.running != nil:
		return s, misuse("step %q starts inside step %q; run one after the other", s.Name, j.running.Name)
	case slices.ContainsFunc(j.stored[:j.passed], func(earlier step) bool { return earlier.Name == s.Name }):
		return s, misuse("two steps have the name %q; in a loop, add the item's id to the name", s.Name)
	}
	j.running = new(s)
	if j.passed == len(j.stored) {
		return s, nil
	}
	next := j.stored[j.passed]
	if next.Name != s.Name || next.IsCall != s.IsCall {
		return s, misuse("it runs step %q where an earlier attempt committed %q; keep the names, kinds and order of steps, or change them under a new Version", s.Name, next.Name)
	}
	return next, nil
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
