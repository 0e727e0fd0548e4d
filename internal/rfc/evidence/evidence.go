// Package evidence reads and writes the files in which a test of a running service records
// its results for the standard's rules, and holds the rule by which all evidence ages: a pass ends
// when the service's [State] changes or its time is over, and a failure stands until a pass
// replaces it. It has no third-party imports, because services link it through pavedroad/inbox/inboxtest.
package evidence

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Version is that of the format. A new field needs no new version: readers ignore unknown fields.
const Version = 1

// A Kind names the test that wrote a file.
type Kind string

// The kinds.
const (
	FullReplay Kind = "full-replay" // pavedroad/inbox/inboxtest; items are topics
	Probe      Kind = "probe"       // items are operations
)

// An Outcome is what a test found.
type Outcome string

// The outcomes.
const (
	Pass         Outcome = "pass"
	Fail         Outcome = "fail"
	Inconclusive Outcome = "inconclusive" // the test ran and proved nothing
)

// A File holds the results of the tests of one service.
type File struct {
	Version int       `json:"evctl_evidence"`
	Kind    Kind      `json:"kind"`
	Commit  string    `json:"commit,omitempty"` // HEAD at the time, for people
	Time    time.Time `json:"time"`
	Folder  string    `json:"folder,omitempty"` // of the service, relative to the file's; empty means that of the contract
	Source  string    `json:"source"`           // the [Digest] of Folder
	Inputs  []string  `json:"inputs,omitempty"` // further files and folders that State covers, relative to Folder
	State   State     `json:"state,omitempty"`  // of the service in Folder; release 0.2 wrote none
	Results []Result  `json:"results"`

	Observed []Observation `json:"observed,omitempty"`

	// Gone tells [Write] that the service no longer has an item, so that its failure is not kept. It may be nil.
	Gone func(item string) bool `json:"-"`
	// Sharers tells [Write] the operations that an id in the earlier file stands for; see [File.Spread].
	Sharers map[string][]string `json:"-"`
}

// A Result is the outcome of one clause for one item.
type Result struct {
	Clause  string  `json:"clause"` // CON-011
	Item    string  `json:"item"`
	Outcome Outcome `json:"outcome"`
	Detail  string  `json:"detail"`

	// Time and Of are set on a failure that is kept from an earlier run: its time, and its [File.ID].
	Time time.Time `json:"time,omitzero"`
	Of   string    `json:"of,omitempty"`
}

// ID is the same for two files if they are about the same state of a service.
func (f *File) ID() string {
	if len(f.State) == 0 {
		return f.Source
	}
	return short(fmt.Append(nil, f.State)) // a map prints in the order of its keys
}

// Worst returns the index of the worst result of a clause for an item, or -1 if there is none.
func (f *File) Worst(clause, item string) int {
	for _, outcome := range []Outcome{Fail, Inconclusive, Pass} {
		if i := slices.IndexFunc(f.Results, func(r Result) bool {
			return strings.EqualFold(r.Clause, clause) && r.Item == item && r.Outcome == outcome
		}); i >= 0 {
			return i
		}
	}
	return -1
}

// Spread gives a failure under an id that operations share to each of them, and drops the id's other results,
// which do not say whose they are. It returns the earlier index of each result.
func (f *File) Spread(sharers map[string][]string) (from []int) {
	results := f.Results
	f.Results = nil
	for i, r := range results {
		names, shared := sharers[r.Item]
		if !shared {
			names = []string{r.Item}
		} else if r.Outcome != Fail {
			continue
		}
		for _, r.Item = range names {
			f.Results, from = append(f.Results, r), append(from, i)
		}
	}
	return from
}

// HowToName tells a team how its contract names the evidence file of a probe.
const HowToName = "add this line under spec, or its key to the probe block: probe: {evidence: evidence/probe.json}"

// A FormatError reports a malformed file.
type FormatError struct {
	Pointer string // JSON pointer of the value
	Message string
}

func (e *FormatError) Error() string { return e.Message }

// Parse reads a file. An error is a *FormatError.
func Parse(data []byte) (*File, error) {
	var f File
	var results []json.RawMessage
	root, err := object(bytes.TrimPrefix(data, []byte("\ufeff")), "")
	if err != nil {
		return nil, err
	}
	for _, err := range []error{
		root.field("evctl_evidence", &f.Version, fmt.Sprintf("%d, the version that this evctl reads", Version), func() bool { return f.Version == Version }),
		root.field("kind", &f.Kind, "full-replay or probe", func() bool { return f.Kind == FullReplay || f.Kind == Probe }),
		root.field("commit", &f.Commit, "a string", func() bool { return true }),
		root.field("time", &f.Time, "a time in RFC 3339 format", func() bool { return !f.Time.IsZero() }),
		root.field("folder", &f.Folder, "a relative path", func() bool { return !strings.HasPrefix(f.Folder, "/") }),
		root.field("source", &f.Source, "a digest that starts with "+digestPrefix, func() bool { return strings.HasPrefix(f.Source, digestPrefix) }),
		root.field("inputs", &f.Inputs, "an array of paths", func() bool { return true }),
		root.field("state", &f.State, "an object of digests", func() bool { return true }),
		root.field("observed", &f.Observed, "an array of objects with a source and lines", func() bool { return true }),
		root.field("results", &results, "an array", func() bool { return results != nil }),
	} {
		if err != nil {
			return nil, err
		}
	}
	for i, text := range results {
		var r Result
		o, err := object(text, fmt.Sprintf("/results/%d", i))
		if err != nil {
			return nil, err
		}
		for _, err := range []error{
			o.field("clause", &r.Clause, "the id of a clause", func() bool { return r.Clause != "" }),
			o.field("item", &r.Item, "a topic or an operation", func() bool { return r.Item != "" }),
			o.field("outcome", &r.Outcome, "pass, fail or inconclusive", func() bool { return slices.Contains([]Outcome{Pass, Fail, Inconclusive}, r.Outcome) }),
			o.field("detail", &r.Detail, "a string", func() bool { return true }),
			o.field("time", &r.Time, "a time in RFC 3339 format", func() bool { return true }),
			o.field("of", &r.Of, "a string", func() bool { return true }),
		} {
			if err != nil {
				return nil, err
			}
		}
		f.Results = append(f.Results, r)
	}
	return &f, nil
}

type members struct {
	pointer string
	values  map[string]json.RawMessage
}

func object(text []byte, pointer string) (members, error) {
	m := members{pointer: pointer}
	if json.Unmarshal(text, &m.values) != nil {
		return m, &FormatError{pointer, "want a JSON object"}
	}
	return m, nil
}

// field decodes a member, which may be missing if its zero value is valid.
func (m members) field(name string, into any, want string, valid func() bool) error {
	text, present := m.values[name]
	switch {
	case !present && !valid():
		return &FormatError{m.pointer, fmt.Sprintf("%s is missing, want %s", name, want)}
	case present && (json.Unmarshal(text, into) != nil || !valid()):
		return &FormatError{m.pointer + "/" + name, fmt.Sprintf("%s must be %s", name, want)}
	}
	return nil
}
