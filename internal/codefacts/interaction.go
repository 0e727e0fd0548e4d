package codefacts

import "github.com/evctl/evctl"

// An Interaction is a mutating route, a publish or a subscription.
type Interaction struct {
	Position evctl.Position
	Kind     InteractionKind
	Name     string   // "POST /path" or a topic; empty if the topic is not a constant
	Tables   []string // that a publisher takes its messages from, or that a consumer writes
}

// An InteractionKind tells interactions apart.
type InteractionKind string

// The kinds of interaction.
const (
	Serves    InteractionKind = "serves"
	Publishes InteractionKind = "publishes"
	Consumes  InteractionKind = "consumes"
)
