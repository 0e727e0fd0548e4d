// Package input holds the inputs of the RFC's rules that the released types of
// package contracts have no fields for.
package input

import (
	"io/fs"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/files/diskcache"
)

// A Run holds what is the same for all services. contracts.Options and service.Org
// carry one; see package hidden.
type Run struct {
	Now time.Time // package contracts sets it

	Files fs.FS // of the repository; package contracts sets it
	Base  fs.FS // of the base branch; nil if there is none
	Code  codefacts.Facts
	Cache *diskcache.Cache // may be nil

	// Validate checks a file of events as evctl validate does; without a registry, only their envelopes.
	Validate func(file string) ([]evctl.Finding, error)

	// Incompatible returns the errors of compat/ about an event type; nil where the run reports them itself.
	Incompatible func(eventType string) ([]evctl.Finding, error)
	// Misread returns the findings of contract/ about an event type; package contracts sets it.
	Misread func(eventType string) ([]evctl.Finding, error)

	Topics, BaseTopics map[string]Topic // by name; package service sets them
	BaseTopicsErr      error            // why the base branch's topics cannot be read

	ReplayFiles []string
	Replays     []ReplayRequest // one for each of ReplayFiles; package service sets them

	Replay, Quarantine string // the organisation's files, relative to the root
	Regions            []string
}
