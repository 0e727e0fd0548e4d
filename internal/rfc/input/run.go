// Package input holds what package contracts reads for the standard's rules, in the models of
// internal parsers.
package input

import (
	"io/fs"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/schema/eventtype"
)

// A Run holds what is the same for all services. service.Org carries one;
// see package hidden.
type Run struct {
	Now time.Time

	Files fs.FS             // of the repository
	Base  fs.FS             // of the base branch; nil if there is none
	Tree  evidence.Tree     // Files, as evidence is compared with them
	Moved map[string]string // new paths, by those that contracts name
	Code  codefacts.Facts
	Cache *diskcache.Cache // may be nil

	// Validate checks a file of events as evctl validate does; without a registry, only their envelopes.
	Validate func(file string) ([]evctl.Finding, error)

	// Types finds the subject of an event type, and may be nil.
	Types *eventtype.Index
	// EventFaults returns the errors of compat/ and the findings of contract/ about an event type.
	EventFaults func(eventType string) ([]evctl.Finding, error)
	Upstream    map[string]string // see contracts.Options

	Topics, BaseTopics map[string]Topic // by name; package service sets them
	BaseTopicsErr      error            // why the base branch's topics cannot be read

	ReplayFiles []string
	Replays     []ReplayRequest // one for each of ReplayFiles; package service sets them

	Replay, Quarantine string // the organisation's files, relative to the root
	Regions            []string

	Caller Caller
}

// Caller holds the options that only evctl's own commands set.
type Caller struct {
	CapAge   bool // no pass counts for longer than [evidence.DefaultAge], whatever its contract allows
	DefersGo bool // the hook leaves the Go code to the check of the pull request
}

// IsInternalError reports whether a finding says that a part of lint has panicked. That part may hide any finding.
func IsInternalError(f evctl.Finding) bool {
	return f.Rule == "lint/undecided" && f.Path == "internal-errors"
}
