package input

import "github.com/evctl/evctl"

// A Topic holds the settings of a Kafka topic that service.Topic has no fields for.
type Topic struct {
	Partitions, Replicas, MinInSync, MaxMessageBytes Setting[int]
	UncleanElection, Compacted                       Setting[bool]
	Applied                                          bool // it is a resource that an operator applies, not an entry of a list
	Position                                         evctl.Position
}

// A Setting is a value that a file may leave out.
type Setting[T any] struct {
	Value    T
	Set      bool
	Position evctl.Position
}
