package codefacts

import "github.com/evctl/evctl"

// An Interaction is a mutating route, a publish, a subscription or a relay.
type Interaction struct {
	Position evctl.Position
	Kind     InteractionKind
	Name     string   // "POST /path" or a topic; empty if the topic is not a constant
	Outbox   bool     // the publish is an insert into an outbox
	Tables   []string // that a publisher takes its messages from, or that a consumer writes
	Group    string   // of a listener in Java or Kotlin
	Profile  string   // that such a listener needs, unless production has it

	Validated bool // the event is validated before its insert into the outbox
}

// An InteractionKind tells interactions apart.
type InteractionKind string

// The kinds of interaction.
const (
	Serves    InteractionKind = "serves"
	Publishes InteractionKind = "publishes"
	Consumes  InteractionKind = "consumes"
	Relays    InteractionKind = "relays" // reads an outbox to publish its rows
)
