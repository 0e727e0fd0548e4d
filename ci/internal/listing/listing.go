// Package listing defines how a dashboard lists findings and the authors of exemptions.
// The types are aliases because exported fields have these types, and an exported field
// must expose no internal type.
package listing

import "github.com/evctl/evctl"

// A FindingGroup holds a repository's errors or warnings with one rule, severity and waiver.
type FindingGroup = struct {
	Repository string         `json:"repository"`
	Rule       string         `json:"rule"`
	Kind       string         `json:"kind"`
	Severity   evctl.Severity `json:"severity"`
	Waiver     string         `json:"waiver,omitempty"`   // exception, accepted, ignore or baseline; empty for open findings
	WaivedBy   string         `json:"waivedBy,omitempty"` // the id of the exception or the accepted break
	Count      int            `json:"count"`
	Consumers  []string       `json:"consumers,omitempty"` // the services that the findings break
	Fix        string         `json:"fix,omitempty"`
	// Listed has the first findings. Count also includes those that were left out.
	Listed []Finding `json:"listed"`
}

// The kinds of findings classify rules by the harm that they report.
const (
	BreakFinding     = "break"      // an incompatible schema
	DualWriteFinding = "dual-write" // state and its event are not written atomically
	StandardFinding  = "standard"   // a clause of the standard
	OtherFinding     = "other"
)

// A Finding is one finding of a [FindingGroup].
type Finding = struct {
	Subject  string `json:"subject,omitempty"`
	Message  string `json:"message"`
	Location string `json:"location,omitempty"` // file:line:column
	URL      string `json:"url,omitempty"`      // of the location
}

// An Authorship says who last changed a line, and when.
type Authorship = struct {
	Author string `json:"author"`
	Day    string `json:"day"` // YYYY-MM-DD
}

// A History holds a repository's findings for the comparison with another day, and the last week's changes.
type History = struct {
	Repository string    `json:"repository"`
	Changes    []Tracked `json:"changes,omitempty"`
	Findings   []Tracked `json:"findings,omitempty"`
	// Limits has, by scope, a digest of each setting or gap that can hide a finding.
	Limits map[string][]string `json:"limits,omitempty"`
}

// A Tracked is a finding of a [History], as last seen on Day.
type Tracked = struct {
	Change   string    `json:"change,omitempty"` // new or repaired
	Day      string    `json:"day"`
	Rule     string    `json:"rule"`
	Kind     string    `json:"kind"`
	Location string    `json:"location"`
	Keys     [3]string `json:"keys,omitzero"`     // each identifies the finding; the last survives a rename
	Scopes   []string  `json:"scopes,omitempty"`  // a repair needs the first scope in Limits, and no new limit in any
	Settled  bool      `json:"settled,omitempty"` // accepted, ignored or hidden, so neither new nor repaired
}
