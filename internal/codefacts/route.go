package codefacts

import "github.com/evctl/evctl"

// A Route is a registration of a handler with a router.
type Route struct {
	Position evctl.Position
	Methods  []string // upper case; none if the route may take every method
	Path     string   // without the prefix of its group, with * for each part that is not a constant; empty if unknown

	Handler   string // as in the subject of a finding; empty if unknown
	HandlerAt evctl.Position
	Changes   bool // the handler writes, publishes or sends a mutating request
	Key       KeyUse
	Guarded   bool // middleware reads the key, whichever branch the handler takes
	TooLarge  bool // the program exceeds the limit of the proof that a middleware covers a route
}

// A KeyUse says whether the handler of a route, or its middleware, reads the idempotency key.
type KeyUse string

// The uses of a key.
const (
	ReadsKey   KeyUse = "reads"
	IgnoresKey KeyUse = "ignores"
	MayReadKey KeyUse = "may read" // the analysis cannot tell
)
