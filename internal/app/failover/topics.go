package failover

import (
	"slices"
	"strings"
)

// narrow leaves out the topics of each side that the other does not hold, and returns them. A replicator may have
// put its cluster's name before a topic's on the new side. A side with one topic keeps it under any name.
func narrow(old, new *Side) (oldLeft, newLeft []string) {
	replicates := func(replica, topic string) bool { return replica == topic || strings.HasSuffix(replica, "."+topic) }
	if new.database != nil || old.Topics == nil || new.Topics == nil {
		return nil, nil
	}
	oldLeft = old.keep(func(topic string) bool {
		return slices.ContainsFunc(new.Topics, func(replica string) bool { return replicates(replica, topic) })
	})
	isReplica := func(replica string) bool {
		return slices.ContainsFunc(old.Topics, func(topic string) bool { return replicates(replica, topic) })
	}
	// An outbox does not know the topics of its deleted rows, and a topic without a replica may have been renamed.
	if old.database == nil && slices.ContainsFunc(new.Topics, isReplica) {
		newLeft = new.keep(isReplica)
	}
	return oldLeft, newLeft
}

func (s *Side) keep(held func(topic string) bool) (left []string) {
	kept := []string{}
	for _, topic := range s.Topics {
		if len(s.Topics) < 2 || held(topic) {
			kept = append(kept, topic)
		} else {
			left = append(left, topic)
		}
	}
	s.Topics = kept
	return left
}
