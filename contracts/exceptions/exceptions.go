// Package exceptions is internal to evctl: it reads the waivers in evctl.exceptions.yaml
// and applies them to findings. A waiver is filed, is decided, and expires.
//
// Call [Parse], then [File.Apply] and [File.List]. [Add] files an exception,
// [Decide] notes what the approvers said, [Close] and [Remove] end it; they
// change the lines they must and no others. [History] tells from git who did so
// and when. Only an approved, unexpired exception waives a finding; a pending
// one is shown beside it and changes nothing. The package decides nothing about
// schemas and reads no clock: the caller passes the time and the base branch's
// copy of the file.
//
// An entry with a fingerprint, but without breaks and values, does not record which break was
// approved. It covers the first break that is merged under it. Git's history tells a second break
// apart, except in a shallow clone. A long value is stored as its start and a digest. An entry that
// has only an excerpt covers every value with that excerpt.
package exceptions

import (
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// FileName is where exceptions live unless the configuration says otherwise.
const FileName = "evctl.exceptions.yaml"

// A Decision is what the approvers said.
type Decision string

// The decisions.
const (
	Pending  Decision = "pending"
	Approved Decision = "approved"
	Denied   Decision = "denied"
)

// The states beside the decisions.
const (
	Expired = "expired" // approved, after the last day
	Closed  = "closed"  // ended before its time, or put away after it
)

// An Exception is one filed waiver. Times are midnight UTC; zero means unset.
type Exception struct {
	ID        string   // EX-YYYY-NNN
	Rules     []string // rule ids, aliases resolved
	Match     Match
	Waives    Description
	Reason    string
	Owner     string // who asked and pays the debt back
	FiledAt   time.Time
	Decision  Decision
	DecidedAt time.Time
	Approver  string
	ExpiresAt time.Time // the last day on which it waives; without an approval, the day that was asked for
	Renews    string    // the id of the exception that this one follows
	ClosedAt  time.Time // from this day on it waives nothing
	URL       string
	Position  evctl.Position // of the entry in the file

	places map[string]evctl.Position // of the entry's keys
}

// A Match says which findings of the rules an exception is about: the one with
// the fingerprint, or all that fit every other field set.
type Match struct {
	Fingerprint string   `yaml:"fingerprint"`
	Service     string   `yaml:"service"`    // findings about a service carry its name as their subject
	Operations  []string `yaml:"operations"` // and the operation as their path
	Subject     string   `yaml:"subject"`
	Path        string   `yaml:"path"`

	// Breaks and Values limit the match to findings that break only these published versions,
	// and have only these Values. A nil list sets no limit.
	Breaks []int    `yaml:"breaks"`
	Values []string `yaml:"values"`
	// Digest limits the match to findings with this Digest. Empty sets no limit.
	Digest string `yaml:"digest"`
	// Identity extends the match to the same break under another fingerprint, or against further versions.
	// Spaces separate the identities of several breaks with one cause.
	Identity string `yaml:"identity"`
}

func (m Match) scope() match.Scope {
	return match.Scope{Breaks: m.Breaks, Values: m.Values, Digest: m.Digest, Identity: m.Identity}
}

func (m Match) stored() exceptionfile.Match {
	return exceptionfile.Match{Fingerprint: m.Fingerprint, Service: m.Service, Operations: m.Operations, Subject: m.Subject, Path: m.Path, Scope: m.scope()}
}

// A File is a parsed exceptions file.
type File struct {
	Name       string
	Exceptions []Exception // the valid ones, in the order of the file
	faults     []evctl.Finding
	byID       map[string]int // into Exceptions, as parsed
}

// State is the decision, or expired, or closed. An exception is pending until
// the day of its decision.
func (e *Exception) State(now time.Time) string {
	switch {
	case !e.ClosedAt.IsZero():
		return Closed
	case now.Before(e.DecidedAt):
		return string(Pending)
	case e.Decision == Approved && !now.Before(endOf(e.ExpiresAt)):
		return Expired
	}
	return string(e.Decision)
}

// at returns the place of a key of the entry, or of the entry.
func (e *Exception) at(key string) evctl.Position {
	if pos, ok := e.places[key]; ok {
		return pos
	}
	return e.Position
}
