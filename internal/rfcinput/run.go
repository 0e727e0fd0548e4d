// Package rfcinput holds the inputs of the RFC's rules that the released types of
// package contracts have no fields for.
package rfcinput

import (
	"io/fs"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/diskcache"
)

// A Run holds what is the same for all services. contracts.Options and service.Org
// carry one; see package hidden.
type Run struct {
	Files fs.FS // of the repository; package contracts sets it
	Base  fs.FS // of the base branch; nil if there is none
	Code  codefacts.Facts
	Cache *diskcache.Cache // may be nil

	Replay, Quarantine string // the organisation's files, relative to the root
	Regions            []string
}
