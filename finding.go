package evctl

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
)

// A Finding is one fact that a rule reports. It points into the file being
// changed, at the nearest parent if the element itself is gone.
type Finding struct {
	Rule     string   `json:"rule"`
	Severity Severity `json:"severity"`
	// Subject is the event type, or package.Type.func for code.
	Subject  string   `json:"subject,omitempty"`
	Path     string   `json:"path,omitempty"` // JSON pointer into the schema or event, or the sink called
	Message  string   `json:"message"`
	Position Position `json:"location"`

	Old       *OldPosition `json:"old,omitempty"`
	Direction Direction    `json:"direction,omitempty"`
	Breaks    []int        `json:"breaks,omitempty"` // versions, ascending
	// Sides tells a break in both directions apart where each has a message,
	// versions or an event of its own: BACKWARD, then FORWARD. The finding's own
	// message and witness are those of the first, its versions those of either.
	Sides []Side `json:"sides,omitempty"`
	// Levels are the questions about a Protobuf change that have the answer no,
	// in the order wire, json, value, source; which of them make an error is
	// configured. frame, after them, is the message index of a framed event.
	Levels []string `json:"levels,omitempty"`
	// Consumers are the services that the finding breaks, as far as contracts
	// declare them: empty if it breaks none, nil if nobody declares anything.
	Consumers []string          `json:"consumers,omitzero"`
	Owners    map[string]string `json:"owners,omitempty"` // of Consumers, by service
	Witness   *Witness          `json:"witness,omitempty"`
	Remedy    string            `json:"remedy,omitempty"` // true under the mode in force
	Related   []Related         `json:"related,omitempty"`
	// Confidence is high, medium or low where a finding rests on what could be
	// resolved, as those about code do; else empty.
	Confidence string `json:"confidence,omitempty"`
	// Values name what the change sets the element to: a type, a bound, a list. For KEY-001
	// they name what fails: "header", or the handler. A long value
	// is named by its start and a digest of the whole. An exception can be limited to them.
	Values []string `json:"values,omitempty"`
	// Digest identifies the new content at the place of a break. Only a finding that
	// evctl accept can record has one.
	Digest string `json:"digest,omitempty"`
	// Routes are those that a reported handler is registered for, such as "POST /orders",
	// without the prefix of their group.
	Routes []string `json:"routes,omitempty"`
	// Outcome is that of the verdict behind a finding of an RFC rule: fail, warn, waived or inconclusive.
	Outcome string `json:"outcome,omitempty"`
	Due     string `json:"due,omitempty"` // YYYY-MM-DD: the last day on which a failed clause is a warning, or the baseline covers its lint finding

	Exception *ExceptionState `json:"exception,omitempty"`
	Ignore    *IgnoreState    `json:"ignore,omitempty"`
	Baseline  *BaselineState  `json:"baseline,omitempty"`
	Accepted  *AcceptedBreak  `json:"accepted,omitempty"`

	// Bookkeeping. No report has the fields below: evctl uses them to identify a finding,
	// to match its former identities, and to group findings with one cause.

	// Key tells findings of one rule at one place apart: the enum value, the
	// required name. It enters the fingerprint, so it must not contain
	// versions, line numbers or wording.
	Key string `json:"-"`
	// Below leads from Path to the element where Path cannot: the element is gone,
	// or stands in another document. It enters the fingerprint as part of the key.
	Below string `json:"-"`
	// Site is the fingerprint of one call, where ID or FormerIDs may stand for all calls of a
	// function. The baseline stores it, and the base branch's findings are matched by it.
	Site string `json:"-"`
	// Identity names a break without positions, version numbers and file names. Only a check with
	// ci.Options.Identify sets it.
	Identity string `json:"-"`
	// Recorded has the stored identities that stand for this break. The value is false for one
	// that was recorded before a revert.
	Recorded map[string]bool `json:"-"`
	Exempt   string          `json:"-"` // id of the exception that the code itself names for it
	Overdue  string          `json:"-"` // takes the place of Due once that day has passed

	// Former has the rule, places, key and values under which earlier releases reported a break
	// as another change. What is recorded for that change covers the break too.
	Former *Finding `json:"-"`
	// FormerIDs are other fingerprints that the same fact had, in an earlier release or version.
	// Exceptions and baseline entries with one of them match too.
	FormerIDs []string `json:"-"`
	// FormerRule is the rule under which earlier releases reported the finding, if that was another one.
	FormerRule string `json:"-"`
	// FormerPaths are other paths that the same fact had. Exceptions with one of them match too.
	FormerPaths []string `json:"-"`
	// FormerSubjects are other subjects that the same fact had. Exceptions with one of them match too.
	FormerSubjects []string `json:"-"`
	// FormerDigests are the digests that the same break had in earlier published versions.
	FormerDigests []string `json:"-"`
	// Excerpts hold the form in which exceptions of release 0.2 name a value, where it differs.
	Excerpts map[string]string `json:"-"`

	Repeats string `json:"-"` // fingerprint of the finding of another rule that this one restates
	// Repeated is set if the finding also stands for breaks of the same statement at other paths of an event.
	Repeated bool `json:"-"`
	// Imported is set if the element stands in a file that the subject refers to.
	Imported bool `json:"-"`
	// Origin identifies the element where Position and Path depend on the subject that
	// refers to it: one change to a shared file has one origin in all subjects.
	Origin string `json:"-"`
	// Cause is the message of a finding about an operation, without the operation. Reports for
	// people show the findings of one rule and service with the same cause as one.
	Cause string `json:"-"`
	// UnnamedType is the Go type of a message whose event nothing names. Reports for people
	// show the findings about one type as one.
	UnnamedType string `json:"-"`
	// SharedBy lists the operations of a finding about a parameter or response that several share.
	SharedBy []string `json:"-"`
}

// OldPosition is where the element stood in a published version.
type OldPosition struct {
	Version int `json:"version"`
	Position
	Path string `json:"path,omitempty"` // JSON pointer into that version
	// Element names the type and the field, where Path has positions or a package.
	Element string `json:"-"`
}

// A Side is what a finding says of one of its two directions.
type Side struct {
	Direction Direction `json:"direction"`
	Message   string    `json:"message"`
	Breaks    []int     `json:"breaks,omitempty"`
	Witness   *Witness  `json:"witness,omitempty"`
}

// Related is a second place that a finding speaks of.
type Related struct {
	Position
	Message string `json:"message"`
	// Depth is set where the places are calls on the way to something, in the
	// order in which they happen: 1 is a call in the function that the finding
	// is about, 2 one in the function that this calls, and so on.
	Depth int `json:"depth,omitempty"`
}

// ExceptionState names the exception that matches a finding. Only an approved,
// unexpired exception waives.
type ExceptionState struct {
	ID      string `json:"id"`
	State   string `json:"state"` // approved, pending, denied, expired
	Waives  bool   `json:"waives"`
	Expires string `json:"expires,omitempty"` // YYYY-MM-DD, the last day, UTC
	Reason  string `json:"reason,omitempty"`
}

// IgnoreState is the reason that //evctl:ignore gives for a finding. The gate decides whether it counts.
type IgnoreState struct {
	Reason  string `json:"reason"`
	Waives  bool   `json:"waives"`
	Refusal string `json:"refusal,omitempty"` // why the reason waives nothing
}

// BaselineState marks a finding as known debt.
type BaselineState struct {
	Since string `json:"since"` // YYYY-MM-DD
	Owner string `json:"owner,omitempty"`
	// Commit is set if the finding is inherited from the base branch, and not listed in
	// the baseline file: the commit that introduced it.
	Commit string `json:"commit,omitempty"`
}

// An AcceptedBreak names the entry that records a finding as intended. It never expires.
type AcceptedBreak struct {
	ID       string `json:"id"`
	Reason   string `json:"reason"`
	Approver string `json:"approver,omitempty"`
	// New is set if the change brings the break or the entry. Reports then show the finding.
	New bool `json:"new,omitempty"`
}

// A Witness is a concrete event that one side writes and the other cannot
// read. JSON fills Value (and Projected under the lenient policy), Avro Datum
// and Hex, Protobuf Hex, Written and Read.
type Witness struct {
	Value     json.RawMessage `json:"value,omitempty"`
	Event     json.RawMessage `json:"event,omitempty"`     // Value as the payload of an envelope, on request
	At        string          `json:"at,omitempty"`        // JSON pointer into Value or Datum, of what the reader refuses; empty is all of it
	Via       string          `json:"via,omitempty"`       // the version of another subject whose statement the reader refuses by
	Projected json.RawMessage `json:"projected,omitempty"` // what the reader sees once unknown names are dropped
	Datum     json.RawMessage `json:"datum,omitempty"`     // Avro JSON encoding
	Hex       string          `json:"hex,omitempty"`       // the event's bytes
	Written   string          `json:"written,omitempty"`   // what the writer meant, text format
	Read      string          `json:"read,omitempty"`      // what the reader sees, text format
	Error     string          `json:"error,omitempty"`     // what the reader says of it
	// Unverified means that no independent validator could confirm the witness.
	Unverified bool `json:"unverified,omitempty"`
}

// ID returns the fingerprint: the first 12 hex digits of SHA-256 over rule,
// subject, path and key, joined by NUL. It survives edits that move or reword
// the finding.
func (f Finding) ID() string {
	key := f.Key
	if f.Below != "" {
		key += "\x00" + f.Below
	}
	sum := sha256.Sum256([]byte(strings.Join([]string{f.Rule, f.Subject, f.Path, key}, "\x00")))
	return hex.EncodeToString(sum[:])[:12]
}

// ByDirection returns the finding once for each direction that it breaks: a
// finding with no direction, or with one, as it is.
func (f Finding) ByDirection() []Finding {
	if f.Direction != Both {
		return []Finding{f}
	}
	sides := f.Sides
	if sides == nil {
		sides = []Side{{Backward, f.Message, f.Breaks, f.Witness}, {Forward, f.Message, f.Breaks, f.Witness}}
	}
	var out []Finding
	for _, side := range sides {
		f.Direction, f.Message, f.Breaks, f.Witness, f.Sides = side.Direction, side.Message, side.Breaks, side.Witness, nil
		out = append(out, f)
	}
	return out
}

// Waived reports whether an approved exception, an accepted break, a reason in the code or the baseline covers the finding.
func (f Finding) Waived() bool {
	return f.Accepted != nil || f.Ignored() || f.Baseline != nil || f.Exception != nil && f.Exception.Waives
}

// Ignored reports whether a reason in the code settles the finding.
func (f Finding) Ignored() bool { return f.Ignore != nil && f.Ignore.Waives }

// SortFindings orders findings by place, then rule, path and key, so that no
// report differs from run to run.
func SortFindings(findings []Finding) {
	slices.SortStableFunc(findings, func(a, b Finding) int {
		return compareAll(a.Position.Compare(b.Position), compare(a.Subject, b.Subject),
			compare(a.Rule, b.Rule), compare(a.Path, b.Path), compare(a.Key, b.Key), compare(a.Below, b.Below),
			compare(string(a.Direction), string(b.Direction)), compare(a.Message, b.Message))
	})
}

func compare[T cmp.Ordered](a, b T) int { return cmp.Compare(a, b) }

// compareAll returns the first comparison that is not equal.
func compareAll(orders ...int) int { return cmp.Or(orders...) }
