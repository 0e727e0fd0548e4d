package codefacts

import (
	"slices"
	"time"

	"github.com/evctl/evctl"
)

// A Use is a call of pavedroad that the RFC rules read.
type Use struct {
	Position evctl.Position
	Kind     UseKind
	Topics   []string // of Subscribes, and of an inbox as far as known; "" is one that is not a constant
	Tables   []string // that the handler of Subscribes writes

	// Of Constructs.
	Part     string        // idempotency, relay, pruner or inbox
	Runs     bool          // its loop is started
	Keeps    time.Duration // the TTL of a middleware or the retention of an inbox; valid only if Constant is set
	Constant bool

	Migrations []Migration // of Migrates
}

// A UseKind tells uses apart.
type UseKind string

// The kinds of use.
const (
	Constructs UseKind = "constructs" // a value with a loop
	Observes   UseKind = "observes"   // may let the middleware serve requests without a key
	Subscribes UseKind = "subscribes"
	Inserts    UseKind = "inserts" // into the outbox
	Exposes    UseKind = "exposes" // the standard's metrics
	Migrates   UseKind = "migrates"
	Calls      UseKind = "calls" // another system, with idempotency.Call
)

// A Migration is a file of the version of the library that the code imports.
type Migration struct {
	Name string // such as outbox/0001
	Text string
}

// Serves reports whether a subscription or an inbox may receive the events of a topic.
func (u Use) Serves(topic string) bool {
	return len(u.Topics) == 0 || slices.Contains(u.Topics, "") || slices.Contains(u.Topics, topic)
}
